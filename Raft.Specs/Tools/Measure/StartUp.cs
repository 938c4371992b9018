using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>Measures the restart of a node with a long log, and then with a snapshot instead.</summary>
/// <param name="Entries">The number of entries in the journal.</param>
/// <param name="ValueBytes">The size of each value.</param>
internal sealed record StartUp(int Entries, int ValueBytes)
{
    // The node takes no snapshot, so it recovers only from the log.
    private const string NoSnapshot = "\nraft.snapshot { every-entries = 2000000000, every-size = 64GiB }\n";

    /// <summary>Runs it on one real process.</summary>
    public async Task<StartUpReport> Run(Action<string, double> progress)
    {
        await using var cluster = ProcessCluster.Prepare(1);
        await File.AppendAllTextAsync(cluster.ConfigOf(1), NoSnapshot);
        cluster.Start(1);
        await cluster.Leader();
        var written = 0;
        await Load.Write([cluster.AddressOf(1)], 0, Entries, ValueBytes, () =>
        {
            if (Interlocked.Increment(ref written) % 1000 == 0)
                progress("writing", (double)written / Entries);
        });
        await cluster[1].Kill();

        progress("starting again", 1);
        var (fromLog, workingSet, peak) = await StartAgain(cluster);
        var folder = Path.GetDirectoryName(cluster.JournalOf(1))!;
        var journal = SizeOf(folder, "journal.db*");

        progress("taking a snapshot", 1);
        var clock = Stopwatch.StartNew();
        await cluster.Until("the snapshot is stored", async () =>
            (await cluster.Send(1, HttpMethod.Post, "/v1/snapshot")).Status == 200
            && (await cluster.Status(1))?.SnapshotIndex > Entries);
        var snapshot = clock.Elapsed;
        await cluster[1].Kill();
        var (fromSnapshot, _, peakFromSnapshot) = await StartAgain(cluster);
        return new StartUpReport
        {
            Took = fromLog,
            JournalBytes = journal,
            WorkingSet = workingSet,
            PeakWorkingSet = peak,
            Snapshot = snapshot,
            SnapshotBytes = SizeOf(folder, "snapshots.db*"),
            FromSnapshot = fromSnapshot,
            PeakFromSnapshot = peakFromSnapshot,
        };
    }

    private async Task<(TimeSpan Took, long WorkingSet, long Peak)> StartAgain(ProcessCluster cluster)
    {
        var clock = Stopwatch.StartNew();
        cluster.Start(1);
        await cluster.Until("the node has its whole state again", async () =>
            (await cluster.Status(1))?.AppliedIndex > Entries);
        return (clock.Elapsed, cluster[1].Memory.Now, cluster[1].Memory.Peak);
    }

    private static long SizeOf(string folder, string files) =>
        Directory.GetFiles(folder, files).Sum(file => new FileInfo(file).Length);
}

/// <summary>The result of the restarts.</summary>
internal sealed record StartUpReport
{
    /// <summary>The time from the start of the process until all entries were applied.</summary>
    public required TimeSpan Took { get; init; }

    /// <summary>The size of the journal's files.</summary>
    public required long JournalBytes { get; init; }

    /// <summary>The memory in use after that, in bytes.</summary>
    public required long WorkingSet { get; init; }

    /// <summary>The maximum memory before that, in bytes.</summary>
    public required long PeakWorkingSet { get; init; }

    /// <summary>The time until a snapshot was durable.</summary>
    public required TimeSpan Snapshot { get; init; }

    /// <summary>The size of the files of the snapshots.</summary>
    public required long SnapshotBytes { get; init; }

    /// <summary>The time from the start of the process until it had the state of the snapshot.</summary>
    public required TimeSpan FromSnapshot { get; init; }

    /// <summary>The maximum memory during that, in bytes.</summary>
    public required long PeakFromSnapshot { get; init; }
}
