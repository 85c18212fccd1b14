// Unary calls with the bytes of UnaryCallsIT.
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>

#include <future>
#include <iostream>

static std::string hex(const std::string& bytes) {
  std::string digits = "x";
  for (unsigned char byte : bytes) digits += {"0123456789abcdef"[byte >> 4], "0123456789abcdef"[byte & 15]};
  return digits;
}

int main(int, char** arguments) {
  grpc::GenericStub stub(grpc::CreateChannel(arguments[1], grpc::InsecureChannelCredentials()));
  for (std::string method, digits, compression, name, value; std::cin >> method >> digits >> compression >> name >> value;) {
    std::string bytes;
    for (size_t i = 1; i < digits.size(); i += 2) bytes += static_cast<char>(std::stoi(digits.substr(i, 2), nullptr, 16));
    grpc::Slice slice(bytes);
    grpc::ByteBuffer request(&slice, 1), answer;
    grpc::ClientContext context;
    context.set_deadline(std::chrono::system_clock::now() + std::chrono::seconds(20));
    context.AddMetadata(name, value);
    if (compression == "gzip") context.set_compression_algorithm(GRPC_COMPRESS_GZIP);
    std::promise<grpc::Status> ended;
    stub.UnaryCall(&context, method, {}, &request, &answer, [&](grpc::Status status) { ended.set_value(status); });
    grpc::Status status = ended.get_future().get();
    bytes = status.ok() && answer.DumpToSingleSlice(&slice).ok() ? std::string(slice.begin(), slice.end()) : status.error_details();
    std::cout << status.error_code() << ' ' << hex(bytes) << ' ' << hex(status.error_message()) << '\n';
  }
}
