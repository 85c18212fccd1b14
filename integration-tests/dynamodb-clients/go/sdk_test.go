package clients

import (
	"crypto/rand"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/feature/dynamodb/attributevalue"
	"github.com/aws/aws-sdk-go-v2/feature/dynamodb/expression"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
)

type item = map[string]types.AttributeValue

type movie struct {
	Genre    string
	Year     int
	Director string   `dynamodbav:",omitempty"`
	Cast     []string `dynamodbav:",omitempty,stringset"`
	Poster   []byte   `dynamodbav:",omitempty"`
	Likes    int      `dynamodbav:",omitempty"`
}

func (m movie) item() item {
	return must(attributevalue.MarshalMap(m))
}

func decoded(from item) (m movie) {
	return *must(&m, attributevalue.UnmarshalMap(from, &m))
}

func schema(partition string) []types.KeySchemaElement {
	return []types.KeySchemaElement{{AttributeName: &partition, KeyType: types.KeyTypeHash}, {AttributeName: new("Year"), KeyType: types.KeyTypeRange}}
}

func TestSdk(t *testing.T) {
	client, ctx, table := connect(), t.Context(), "movies-"+rand.Text()
	must(client.CreateTable(ctx, &dynamodb.CreateTableInput{
		TableName:   &table,
		BillingMode: types.BillingModePayPerRequest,
		AttributeDefinitions: []types.AttributeDefinition{
			{AttributeName: new("Genre"), AttributeType: "S"}, {AttributeName: new("Year"), AttributeType: "N"}, {AttributeName: new("Director"), AttributeType: "S"},
		},
		KeySchema: schema("Genre"),
		GlobalSecondaryIndexes: []types.GlobalSecondaryIndex{
			{IndexName: new("by-director"), KeySchema: schema("Director"), Projection: &types.Projection{ProjectionType: types.ProjectionTypeAll}},
		},
	}))
	waiter := dynamodb.NewTableExistsWaiter(client, func(options *dynamodb.TableExistsWaiterOptions) { options.MinDelay = 100 * time.Millisecond })
	equal(t, must(waiter.WaitForOutput(ctx, &dynamodb.DescribeTableInput{TableName: &table}, 3*time.Minute)).Table.KeySchema, schema("Genre"))

	t.Run("items", func(t *testing.T) {
		key := movie{Genre: "short", Year: 1902}.item()
		moon := movie{Genre: "short", Year: 1902, Cast: []string{"Méliès"}, Poster: slices.Repeat([]byte{0, 255}, 150_000)}
		must(client.PutItem(ctx, &dynamodb.PutItemInput{TableName: &table, Item: moon.item()}))
		equal(t, decoded(must(client.GetItem(ctx, &dynamodb.GetItemInput{TableName: &table, Key: key})).Item), moon)

		likes := expression.Name("Likes")
		like := must(expression.NewBuilder().WithUpdate(expression.Add(likes, expression.Value(1))).WithCondition(likes.AttributeNotExists()).Build())
		update := &dynamodb.UpdateItemInput{
			TableName: &table, Key: key, UpdateExpression: like.Update(), ConditionExpression: like.Condition(), ReturnValues: types.ReturnValueUpdatedNew,
			ExpressionAttributeNames: like.Names(), ExpressionAttributeValues: like.Values(),
		}
		equal(t, decoded(must(client.UpdateItem(ctx, update)).Attributes), movie{Likes: 1})
		_, err := client.UpdateItem(ctx, update)
		_, isFalse := errors.AsType[*types.ConditionalCheckFailedException](err)
		equal(t, isFalse, true)
	})

	t.Run("batches, pages and an index", func(t *testing.T) {
		var puts []types.WriteRequest
		var keys []item
		var years []int
		for year := 1990; year < 2015; year++ {
			puts = append(puts, types.WriteRequest{PutRequest: &types.PutRequest{Item: movie{Genre: "drama", Year: year, Director: "ann"}.item()}})
			keys, years = append(keys, movie{Genre: "drama", Year: year}.item()), append(years, year)
		}
		must(client.BatchWriteItem(ctx, &dynamodb.BatchWriteItemInput{RequestItems: map[string][]types.WriteRequest{table: puts}}))
		found := must(client.BatchGetItem(ctx, &dynamodb.BatchGetItemInput{RequestItems: map[string]types.KeysAndAttributes{table: {Keys: keys}}}))
		equal(t, len(found.Responses[table]), len(keys))

		query := func(index *string, name, value string) (got []int) {
			where := must(expression.NewBuilder().WithKeyCondition(expression.Key(name).Equal(expression.Value(value))).Build())
			pages := dynamodb.NewQueryPaginator(client, &dynamodb.QueryInput{
				TableName: &table, IndexName: index, Limit: new(int32(4)),
				KeyConditionExpression: where.KeyCondition(), ExpressionAttributeNames: where.Names(), ExpressionAttributeValues: where.Values(),
			})
			for pages.HasMorePages() {
				for _, each := range must(pages.NextPage(ctx)).Items {
					got = append(got, decoded(each).Year)
				}
			}
			return got
		}
		equal(t, query(nil, "Genre", "drama"), years)
		equal(t, query(new("by-director"), "Director", "ann"), years)

		scanned := 0
		for pages := dynamodb.NewScanPaginator(client, &dynamodb.ScanInput{TableName: &table, IndexName: new("by-director"), Limit: new(int32(6))}); pages.HasMorePages(); {
			scanned += len(must(pages.NextPage(ctx)).Items)
		}
		equal(t, scanned, len(years))
	})

	t.Run("transactions", func(t *testing.T) {
		create := func(years ...int) error {
			var actions []types.TransactWriteItem
			for _, year := range years {
				put := types.Put{TableName: &table, Item: movie{Genre: "series", Year: year}.item(), ConditionExpression: new("attribute_not_exists(Genre)")}
				actions = append(actions, types.TransactWriteItem{Put: &put})
			}
			_, err := client.TransactWriteItems(ctx, &dynamodb.TransactWriteItemsInput{TransactItems: actions})
			return err
		}
		equal(t, create(1, 2), nil)
		cancelled, isCancelled := errors.AsType[*types.TransactionCanceledException](create(3, 2))
		equal(t, isCancelled, true)
		equal(t, *cancelled.CancellationReasons[1].Code, "ConditionalCheckFailed")
		found := must(client.TransactGetItems(ctx, &dynamodb.TransactGetItemsInput{TransactItems: []types.TransactGetItem{
			{Get: &types.Get{TableName: &table, Key: movie{Genre: "series", Year: 2}.item()}},
			{Get: &types.Get{TableName: &table, Key: movie{Genre: "series", Year: 3}.item()}},
		}})).Responses
		equal(t, []int{decoded(found[0].Item).Year, len(found[1].Item)}, []int{2, 0})
	})

	must(client.DeleteTable(ctx, &dynamodb.DeleteTableInput{TableName: &table}))
}
