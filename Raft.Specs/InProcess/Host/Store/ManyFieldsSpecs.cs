using System.Buffers;
using System.Net;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Etcd;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>A small request with very many fields must not become a large heap of objects.</summary>
public sealed class ManyFieldsSpecs : ServiceFixture
{
    private const int Many = 100_000;

    [Fact]
    public async Task A_request_with_too_many_fields_is_refused_before_it_is_parsed()
    {
        var empty = string.Join(',', Enumerable.Repeat("{}", Many));
        var inner = new TxnRequest { Success = { Enumerable.Repeat(new RequestOp(), Many) } };
        var nested = new TxnRequest { Success = { new RequestOp { RequestTxn = inner } } };
        var unknown = Enumerable.Repeat<byte[]>([0x78, 1], Many).SelectMany(field => field).ToArray();

        Assert.Equal(413, (await Client.Http("POST", "/v1/txn", $$"""{"then":[{{empty}}]}""", Ana)).Status);
        Status[] errors =
        [
            (await Client.Json("Txn", $$"""{"success":[{{empty}}]}""", Ana)).Status,
            (await Client.Grpc("Txn", nested.ToByteArray(), Ana)).Status,
            (await Client.Grpc("Put", unknown, Ana)).Status,
        ];
        Assert.All(errors, error => Assert.Equal("etcdserver: request is too large", error.Detail));
    }

    [Fact]
    public async Task The_operations_of_a_transaction_count_in_the_memory_for_responses()
    {
        using var others = Responses.For(IPAddress.Loopback);
        others.Force(Responses.MostOfOne * 2);

        Assert.Equal(200, await Puts(1));
        Assert.Equal(503, await Puts(100));

        async Task<int> Puts(int count) => (await Client.Http(
            "POST", "/v1/txn",
            JsonSerializer.Serialize(new { then = Enumerable.Range(0, count).Select(Put) }), Ana)).Status;

        static object Put(int number) => new { put = $"a/{number}", value = "" };
    }

    [Fact]
    public void The_text_of_a_JSON_string_has_no_fields()
    {
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var texts = Enumerable.Range(0, random.Next(1, 9))
                .Select(_ => $"\"{string.Concat(random.GetItems(["\\\"", "\\\\", ",", "{", "[", "a"], 6))}\"").ToList();
            var json = System.Text.Encoding.UTF8.GetBytes($"[{string.Join(',', texts)}]");

            Assert.False(RequestSize.HasMoreFields(json, texts.Count));
            Assert.True(RequestSize.HasMoreFields(json, texts.Count - 1));
            Assert.False(RequestSize.HasMoreFields(json.AsSpan(0, random.Next(json.Length)), texts.Count));
        }
    }

    [Fact]
    public void The_bytes_of_a_value_have_no_fields_and_any_bytes_can_be_counted()
    {
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var (count, noise) = (random.Next(1, 9), new byte[random.Next(1, 200)]);
            random.NextBytes(noise);
            var put = new RequestOp { RequestPut = new() { Key = Bytes("a"), Value = ByteString.CopyFrom(noise) } };
            var message = new TxnRequest { Success = { Enumerable.Repeat(put, count) } }.ToByteArray();

            Assert.False(AreMore(message, count * 4));
            Assert.True(AreMore(message, (count * 4) - 1));
            Assert.True(AreMore(noise, 0));
            Assert.False(AreMore([.. noise, .. new byte[] { 0x12, 0xFF }], noise.Length + 1));
        }

        static bool AreMore(byte[] message, int most) =>
            MessageFields.AreMore(new ReadOnlySequence<byte>(message), TxnRequest.Descriptor, most);
    }
}
