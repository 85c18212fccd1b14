module quorate.dev/dynamodb-clients

go 1.27.0

require (
	github.com/aws/aws-sdk-go-v2 v1.52.2
	github.com/aws/aws-sdk-go-v2/feature/dynamodb/attributevalue v1.21.40
	github.com/aws/aws-sdk-go-v2/feature/dynamodb/expression v1.10.28
	github.com/aws/aws-sdk-go-v2/service/dynamodb v1.76.10
)

require (
	github.com/aws/aws-sdk-go-v2/internal/configsources v1.5.27 // indirect
	github.com/aws/aws-sdk-go-v2/internal/endpoints/v2 v2.8.27 // indirect
	github.com/aws/aws-sdk-go-v2/service/dynamodbstreams v1.50.10 // indirect
	github.com/aws/aws-sdk-go-v2/service/internal/accept-encoding v1.13.37 // indirect
	github.com/aws/aws-sdk-go-v2/service/internal/endpoint-discovery v1.13.27 // indirect
	github.com/aws/smithy-go v1.35.1 // indirect
)
