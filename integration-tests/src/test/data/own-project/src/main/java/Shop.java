import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.sdk.*;
import java.nio.file.Path;
import java.time.Duration;

class Shop {
    record Item(String name, int count) {}

    static QuorateClient.Builder builder() {
        return QuorateClient.builder()
                .seeds(System.getenv("SEED"))
                .ca(Path.of(System.getenv("CA")))
                .token(System.getenv("TOKEN"))
                .requestTimeout(Duration.ofSeconds(30));
    }

    public static void main(String[] arguments) {
        System.out.println(
                "own fields: " + GetRequest.getDescriptor().getFields().size());
        try (QuorateClient client = builder().build()) {
            Bucket<String> store = client.bucket("default", Codec.utf8());
            store.put("greeting", "hello");
            System.out.println(store.get("greeting").value());
            store.scan(ScanOptions.DEFAULT.withPrefix("greet")).forEach(entry -> System.out.println(entry.key()));
            try {
                store.putIfAbsent("greeting", "hi");
            } catch (QuorateException refused) {
                System.out.println(refused.reason());
            }
            try {
                client.bucket("default", Codec.json(Item.class)).put("item", new Item("book", 2));
                System.out.println(store.get("item").value());
            } catch (IllegalStateException withoutJackson) {
                System.out.println(withoutJackson.getMessage());
            }
        }
    }
}
