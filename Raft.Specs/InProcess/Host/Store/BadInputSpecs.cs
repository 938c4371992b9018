using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>Bad input gets an error that the client's library knows.</summary>
public sealed class BadInputSpecs : ServiceFixture
{
    private static readonly long[] Numbers = [0, 1, 2, -1, -5, long.MinValue, long.MaxValue, int.MaxValue, 1L << 40];

    private static readonly DateTime InYears = DateTime.UtcNow.AddYears(3);

    // These wait for others, or hash a password.
    private static readonly string[] Slow = ["Observe", "Authenticate", "UserAdd", "UserChangePassword", "MemberAdd"];

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task No_method_fails_for_any_numbers_in_its_fields()
    {
        var random = new Random(1);
        await Grant(1);
        foreach (var method in ThreeProtocols.Methods.Where(method => !Slow.Contains(method.Name)))
        {
            for (var left = method.Service == KV.Descriptor ? 200 : 12; left > 0; left--)
            {
                var request = Any(method.InputType, random, depth: 0);
                if (request is WatchRequest watch)
                    watch.CreateRequest ??= new WatchCreateRequest();
                var status = left % 2 == 0 && ThreeProtocols.HasJson(method.Name)
                    ? (await Client.Json(method.Name, $"{request}", Admin)).Status
                    : (await Client.Grpc(method.Name, request.ToByteArray(), Admin, InYears)).Status;
                // etcd gives the errors of elections the code Unknown, and clients compare their texts.
                Assert.True(
                    status.StatusCode is not (StatusCode.Unknown or StatusCode.Internal)
                    || status.Detail.StartsWith("election: ", StringComparison.Ordinal),
                    $"{method.Name} {request}: {status}");
            }
        }
    }

    [Fact]
    public async Task A_message_that_cannot_be_read_is_an_invalid_argument_of_every_method()
    {
        foreach (var method in ThreeProtocols.Methods.Select(method => method.Name))
        {
            var (status, _) = await Client.Grpc(method, [0xFF], Admin);
            Assert.Equal((method, StatusCode.InvalidArgument), (method, status.StatusCode));
            foreach (var json in ThreeProtocols.HasJson(method) ? ["null", "[", "7"] : Array.Empty<string>())
                Assert.Equal(StatusCode.InvalidArgument, (await Client.Json(method, json, Admin)).Status.StatusCode);
        }
    }

    [Fact]
    public async Task A_transaction_that_is_nested_too_deeply_is_an_invalid_argument()
    {
        var request = new TxnRequest();
        for (var depth = 0; depth < 100; depth++)
            request = new TxnRequest { Success = { new RequestOp { RequestTxn = request } } };

        var (status, _) = await Client.Grpc("Txn", request.ToByteArray(), Ana);
        Assert.Equal(StatusCode.InvalidArgument, status.StatusCode);
        Assert.Equal(StatusCode.InvalidArgument, (await Client.Json("Txn", $"{request}", Ana)).Status.StatusCode);
    }

    [Theory]
    [InlineData("""{"then":[null]}""")]
    [InlineData("""{"if":[null]}""")]
    [InlineData("""{"if":[{"key":null,"exists":true}]}""")]
    [InlineData("""{"else":[{"txn":{"then":[null]}}]}""")]
    [InlineData("""{"then":[{"list":"\ud800"}]}""")]
    [InlineData("""{"then":[{"put":"a/1","value":"","ttl":"99999999999999999999999d"}]}""")]
    [InlineData("""{"then":[{"put":"a/1","value":"","ttl":"-1s"}]}""")]
    public async Task A_wrong_transaction_over_HTTP_is_400(string body) =>
        Assert.Equal(400, (await Client.Http("POST", "/v1/txn", body, Ana)).Status);

    [Fact]
    public async Task A_request_may_have_one_and_a_half_mebibytes()
    {
        await Put("a/1", 1536 * 1024);

        var larger = new PutRequest { Key = Bytes("a/1"), Value = ByteString.CopyFrom(new byte[1_600_000]) };

        var tooLarge = new Status(StatusCode.InvalidArgument, "etcdserver: request is too large");
        Assert.Equal(tooLarge.ToString(), (await Client.Grpc("Put", larger.ToByteArray(), Ana)).Status.ToString());
        Assert.Equal(tooLarge, (await Client.Json("Put", $"{larger}", Ana)).Status);
    }

    [Fact]
    public async Task Lists_over_HTTP_count_the_keys_that_are_not_text_once()
    {
        foreach (var key in new byte[][] { [97, 47, 49], [97, 47, 49, 255], [97, 47, 50], [97, 47, 255], [98, 255] })
            await Client.Must<PutResponse>("Put", new PutRequest { Key = ByteString.CopyFrom(key) }, Admin);
        async Task<string> Get(string query) => (await Client.Http("GET", $"/v1/kv?{query}", token: Ana)).Line;

        Assert.Equal("""{"items":[{"key":"a/1","value":"","index":1}],"more":true}""", await Get("limit=2"));
        Assert.Equal("""{"items":[{"key":"a/2","value":"","index":3}],"omitted":2}""", await Get("after=a/1"));
        Assert.Equal("""{"items":[],"revision":2,"omitted":1}""", await Get("after=a/1&revision=2"));
        Assert.EndsWith(
            """{"key":"a/2","value":"","index":3,"term":7}],"omitted":2}]}""",
            (await Client.Http("POST", "/v1/txn", """{"then":[{"list":"a/"}]}""", Ana)).Line, StringComparison.Ordinal);
    }

    /// <summary>A message with extreme numbers, unknown values of enums, and missing fields.</summary>
    private static IMessage Any(MessageDescriptor type, Random random, int depth)
    {
        var message = type.Parser.ParseFrom([]);
        foreach (var field in type.Fields.InFieldNumberOrder())
        {
            var isLeftOut = field.Name != "name" && random.Next(field.Name == "key" ? 20 : 2) == 0;
            if (isLeftOut || (depth > 3 && field.FieldType == FieldType.Message))
                continue;
            var value = ValueOf(field, random, depth);
            if (field.IsRepeated)
                ((IList)field.Accessor.GetValue(message)).Add(value);
            else
                field.Accessor.SetValue(message, value);
        }

        return message;
    }

    private static object ValueOf(FieldDescriptor field, Random random, int depth) => field.FieldType switch
    {
        FieldType.Message => Any(field.MessageType, random, depth + 1),
        FieldType.Bool => true,
        // Each lock has its own name, so none waits.
        FieldType.Bytes =>
            ByteString.CopyFrom(BitConverter.GetBytes(random.Next()), 0, field.Name == "name" ? 4 : 1),
        FieldType.String => "\0ä/",
        FieldType.Enum => Enum.ToObject(field.EnumType.ClrType, random.Next(-1, 7)),
        FieldType.UInt64 => unchecked((ulong)Numbers[random.Next(Numbers.Length)]),
        _ => Numbers[random.Next(Numbers.Length)],
    };
}
