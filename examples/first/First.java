import dev.quorate.sdk.*;

class First {
    public static void main(String[] arguments) {
        try (QuorateClient client = QuorateClient.builder().seeds("127.0.0.1:7400").build()) {
            Bucket<String> store = client.bucket("default", Codec.utf8());
            store.put("greeting", "hello");
            System.out.println(store.get("greeting").value());
        }
    }
}
