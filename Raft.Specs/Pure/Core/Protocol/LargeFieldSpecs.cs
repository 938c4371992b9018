using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Specs.Pure.Core.Protocol;

/// <summary>The writer keeps large fields outside of its buffer until the end.</summary>
public sealed class LargeFieldSpecs
{
    [Fact]
    public void Any_mix_of_small_and_large_entries_is_read_as_it_was_written()
    {
        var random = new Random(1);
        for (var round = 0; round < 200; round++)
        {
            var entries = Enumerable.Range(1, random.Next(1, 6)).Select(index =>
            {
                var payload = new byte[random.Next(1 << random.Next(5, 17))];
                random.NextBytes(payload);
                return new LogEntry { Index = index, Term = 1, Kind = EntryKind.Command, Payload = payload };
            }).ToList();
            var written = new EntriesAppended(0, entries);

            var read = (EntriesAppended)RaftCodec.Decode(RaftCodec.ManifestOf(written), RaftCodec.Encode(written));

            Assert.Equal(entries.Select(TextOf), read.Entries.Select(TextOf));
        }

        static string TextOf(LogEntry entry) => $"{entry.Index} {Convert.ToBase64String(entry.Payload.Span)}";
    }
}
