using Google.Protobuf;
using Google.Protobuf.Reflection;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Specs.Pure.Core.Protocol;
using Raft.Wire;

namespace Raft.Specs.InProcess.Core.Protocol;

/// <summary>
/// Compares raft.proto with RaftCodec: Google's implementation reads our bytes and writes them again.
/// </summary>
public class SchemaSpecs
{
    private const int RecordHeaderBytes = 5;

    public static TheoryData<string> Types => [.. RandomValues.Types.Select(t => t.FullName!)];

    [Theory]
    [MemberData(nameof(Types))]
    public void The_schema_describes_every_written_byte(string type)
    {
        var schema = SchemaOf(RoundTripSpecs.TypeOf(type));
        for (var seed = 0; seed < 100; seed++)
        {
            var message = new RandomValues(seed).Draw(RoundTripSpecs.TypeOf(type));
            var written = Body(message);
            var theirs = schema.Parser.WithDiscardUnknownFields(true).ParseFrom(written).ToByteArray();
            Assert.Equal(Convert.ToHexString(written), Convert.ToHexString(theirs));
        }
    }

    [Fact]
    public void The_schema_has_the_same_names_for_kinds_of_entries()
    {
        Assert.Equal(
            Enum.GetValues<Actors.Protocol.EntryKind>().Select(k => ((int)k, k.ToString())),
            Enum.GetValues<Wire.EntryKind>().Select(k => ((int)k, k.ToString())));
    }

    private static MessageDescriptor SchemaOf(Type type) => type.DeclaringType == typeof(CommandAnswer)
        || type.DeclaringType == typeof(ReadAnswer) || type == typeof(NoAnswer)
        ? RaftReflection.Descriptor.FindTypeByName<MessageDescriptor>(
            type == typeof(CommandAnswer.Committed) ? "CommandCommitted"
            : type == typeof(ReadAnswer.Value) ? "ReadValue"
            : type == typeof(CommandAnswer.MembersChanged) ? "MembersChanged"
            : type == typeof(CommandAnswer.Failed) ? "CommandFailed"
            : type == typeof(CommandAnswer.NeedsUpgrade) ? "NeedsUpgrade"
            : "Reason")
        : RaftReflection.Descriptor.FindTypeByName<MessageDescriptor>(type.Name);

    private static byte[] Body(object message)
    {
        var isRecord = RandomValues.IsRecord(message.GetType());
        return RaftCodec.Encode(message)[(isRecord ? RecordHeaderBytes : 0)..];
    }
}
