using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A node that drops a result that is too large stays equal to one that had the memory for it.</summary>
public sealed class DroppedResultSpecs
{
    [Fact]
    public void The_hash_and_the_sessions_are_those_of_a_node_that_kept_the_result()
    {
        Applier keeps = new(new Sized(drops: false)), drops = new(new Sized(drops: true));
        LogEntry[] log =
        [
            new() { Index = 1, Term = 1, Kind = EntryKind.OpenSession },
            Command(2, sequence: 1, mebibytes: 1), Command(3, sequence: 2, mebibytes: 9),
            Command(4, sequence: 1, mebibytes: 1), Command(5, sequence: 3, mebibytes: 1),
        ];

        var answers = log.Select(entry => (Kept: keeps.Apply(entry), Dropped: drops.Apply(entry))).ToList();

        Assert.IsType<CommandAnswer.Committed>(answers[2].Kept);
        Assert.IsType<CommandAnswer.Forgotten>(answers[2].Dropped);
        Assert.Equal(keeps.Hashes.At(5), drops.Hashes.At(5));
        Assert.Equal(keeps.Hashes.Latest(), drops.Hashes.Latest());
        Assert.Equal(ImageOf(keeps), ImageOf(drops));
    }

    private static LogEntry Command(long index, long sequence, byte mebibytes) => new()
    {
        Index = index,
        Term = 1,
        Kind = EntryKind.Command,
        Session = 1,
        Sequence = sequence,
        Payload = new[] { mebibytes },
    };

    private static uint ImageOf(Applier applier)
    {
        using var image = new MemoryStream();
        applier.Capture().WriteTo(image);
        return Crc32C.Of(image.ToArray());
    }

    /// <summary>A command is the size of its result.</summary>
    private sealed class Sized(bool drops) : IStateMachine, IMachineImage
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            var result = new byte[(command.Span[0] << 20) + 3];
            new Random(1).NextBytes(result);
            return drops && result.Length > Sessions.MaxAnswerBytes
                ? throw new ResultDroppedException(result.Length, Crc32C.Of(result))
                : result;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public IMachineImage Capture() => this;

        public void WriteTo(Stream target)
        {
        }

        public void Restore(Stream image)
        {
        }
    }
}
