using System.Collections;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Raft.Host.Etcd;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.InProcess.Host.Etcd;

public sealed class RequestJsonSpecs
{
    private static readonly MessageDescriptor[] Types =
        [.. PutRequest.Descriptor.File.MessageTypes.Union(MoveLeaderRequest.Descriptor.File.MessageTypes)];

    [Fact]
    public void Each_message_is_read_as_Google_writes_it_with_both_spellings_of_names_enums_and_numbers()
    {
        var random = new Random(1);
        foreach (var message in Types.SelectMany(type => Enumerable.Range(0, 20).Select(_ => Draw(type, random, 4))))
        {
            var json = new JsonFormatter(JsonFormatter.Settings.Default
                .WithPreserveProtoFieldNames(random.Next(2) == 0)
                .WithFormatEnumsAsIntegers(random.Next(2) == 0)).Format(message);

            Assert.Equal(message, Read(json, message.Descriptor));
            Assert.Equal(message, Read(Regex.Replace(json, "\"(-?[0-9]{13,})\"", "$1"), message.Descriptor));
        }
    }

    [Fact]
    public void A_changed_byte_gives_a_message_or_an_error_that_the_gateway_expects()
    {
        var random = new Random(2);
        for (var round = 0; round < 2000; round++)
        {
            var json = Encoding.UTF8.GetBytes(JsonFormatter.Default.Format(Draw(TxnRequest.Descriptor, random, 3)));
            json[random.Next(json.Length)] = (byte)random.Next(256);

            var error = Record.Exception(() => RequestJson.Read(json, TxnRequest.Descriptor, 1));

            Assert.True(error is null or JsonException or InvalidOperationException, $"{error}");
        }
    }

    [Theory]
    [InlineData("""{"key":"+/8=","limit":100,"other":{"a":[1]},"revision":null}""")]
    [InlineData("""{"key":"-_8","limit":1e2}""")]
    [InlineData("""{"key":"+\/8=\n","limit":"100.0"}""")]
    public void Other_spellings_mean_the_same(string json) => Assert.Equal(
        new RangeRequest { Key = ByteString.CopyFrom(0xFB, 0xFF), Limit = 100 }, Read(json, RangeRequest.Descriptor));

    [Theory]
    [InlineData("""{"limit":1.5}""", "limit must be of the type int64")]
    [InlineData("""{"limit":9223372036854775808}""", "limit must be of the type int64")]
    [InlineData("""{"key":"a!"}""", "key must be a string in Base64")]
    [InlineData("""{"sort_order":"UP"}""", "sort_order must be one of NONE, ASCEND, DESCEND")]
    [InlineData("[]", "a request must be an object")]
    public void A_wrong_value_is_refused_with_its_field(string json, string error) =>
        Assert.Equal(error, Assert.Throws<JsonException>(() => Read(json, RangeRequest.Descriptor)).Message);

    private static IMessage Read(string json, MessageDescriptor type) =>
        Assert.Single(RequestJson.Read(Encoding.UTF8.GetBytes(json), type, 1));

    private static IMessage Draw(MessageDescriptor type, Random random, int depth)
    {
        var message = type.Parser.ParseFrom(ByteString.Empty);
        foreach (var field in type.Fields.InDeclarationOrder().Where(_ => depth > 0 && random.Next(3) > 0))
        {
            if (!field.IsRepeated)
                field.Accessor.SetValue(message, Draw(field, random, depth));
            while (field.IsRepeated && random.Next(3) > 0)
                ((IList)field.Accessor.GetValue(message)).Add(Draw(field, random, depth));
        }

        return message;
    }

    private static object Draw(FieldDescriptor field, Random random, int depth) => field.FieldType switch
    {
        FieldType.Message => Draw(field.MessageType, random, depth - 1),
        FieldType.Bytes => ByteString.CopyFrom(BitConverter.GetBytes(random.NextInt64()), 0, random.Next(9)),
        FieldType.String => $"ä\\\n<{random.Next()}",
        FieldType.Bool => true,
        FieldType.Enum => field.EnumType.Values[random.Next(field.EnumType.Values.Count)].Number,
        FieldType.Int64 => random.NextInt64(long.MinValue, long.MaxValue),
        FieldType.UInt64 => (ulong)random.NextInt64(long.MinValue, long.MaxValue),
        _ => (uint)random.Next(),
    };
}
