using System.Runtime.InteropServices;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Consensus;

public sealed class PackedLogSpecs
{
    [Fact]
    public void A_log_that_packs_its_payloads_keeps_their_bytes_through_conflicts_and_snapshots()
    {
        var (log, random, written) = (new EntryLog(), new Random(1), new Dictionary<long, byte[]>());
        log.PackPayloads();
        for (var term = 1; term <= 200; term++)
        {
            var after = Math.Max(log.BaseIndex, log.LastIndex - random.Next(40));
            log.Replace(after, [.. Enumerable.Range(1, random.Next(150)).Select(at => Entry(after + at, term))]);
            log.CompactTo(log.LastIndex - random.Next(400));

            foreach (var entry in log.Slice(log.BaseIndex + 1, int.MaxValue, long.MaxValue))
                Assert.True(entry.Payload.Span.SequenceEqual(written[entry.Index]), $"{entry.Index} in term {term}");
        }

        LogEntry Entry(long index, long term)
        {
            random.NextBytes(written[index] = new byte[random.Next(1 << random.Next(12))]);
            return new() { Index = index, Term = term, Kind = EntryKind.Command, Payload = written[index] };
        }
    }

    [Theory]
    [InlineData(true, 100, 2)]
    [InlineData(true, 2000, 128)]
    [InlineData(false, 100, 128)]
    public void Only_small_payloads_share_an_array(bool packs, int size, int arrays)
    {
        var rows = new EntryRows { PacksPayloads = packs };
        for (var index = 1; index <= 128; index++)
            rows.Add(new(new() { Index = index, Term = 1, Kind = EntryKind.Command, Payload = new byte[size] }, 0));

        Assert.Equal(arrays, Enumerable.Range(0, rows.Count).Select(ArrayOf).Distinct().Count());

        byte[]? ArrayOf(int row) => MemoryMarshal.TryGetArray(rows[row].Payload, out var part) ? part.Array : null;
    }
}
