using System.Diagnostics;
using System.Globalization;
using System.Net;
using Raft.Host.Client;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos;

/// <summary>The sizes of the nodes' data at the end of a run, beside that of the state.</summary>
/// <param name="StateBytes">The size of the state.</param>
/// <param name="Folders">The size of each node's folder, without the archive of the log.</param>
internal sealed record DataFolders(long StateBytes, IReadOnlyList<long> Folders)
{
    // Two snapshots, and the log after the older one.
    private const int MostTimes = 3;

    private const int LargeKeys = 64;
    private const int LargeValueBytes = 128 << 10;

    /// <summary>Whether each folder has at most three times the state.</summary>
    public bool AreSmall => Folders.All(size => size <= MostTimes * StateBytes);

    /// <summary>The large files of all nodes with their sizes, if a folder is too large.</summary>
    public string Files { get; private init; } = "";

    /// <summary>
    /// Writes 8 MiB that stay until the end. So a copy of the state that a node forgets to delete is large.
    /// </summary>
    public static async Task Grow(ChaosCluster cluster, HttpClient http)
    {
        var value = new byte[LargeValueBytes];
        var clock = Stopwatch.StartNew();
        for (var key = 0; key < LargeKeys; key++)
        {
            using var content = new ByteArrayContent(value);
            using var answer = await http.PutAsync(new Uri(cluster.AddressOf(1), $"/v1/kv/large-{key}"), content);
            // A busy machine may elect another leader meanwhile.
            if (answer.StatusCode == HttpStatusCode.ServiceUnavailable && clock.Elapsed < ProcessCluster.MaxWait)
                key--;
            else
                answer.EnsureSuccessStatusCode();
        }
    }

    /// <summary>Waits until the folders are small, because a node deletes old files after it has new ones.</summary>
    public static async Task<DataFolders> Of(ChaosCluster cluster, HttpClient http)
    {
        for (var tries = 0; ; tries++)
        {
            var seen = new DataFolders(
                await StateOf(cluster, http),
                [.. cluster.Nodes.Select(node => cluster.DataBytesOf(node) - cluster.ArchiveBytesOf(node))]);
            if (seen.AreSmall)
                return seen;
            if (tries * 100 > ProcessCluster.MaxWait.TotalMilliseconds / 10)
                return seen with { Files = LargeFilesIn(cluster.Folder) };
            await Task.Delay(100);
        }
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"{string.Join(", ", Folders.Select(MiB))} MiB for a state of {MiB(StateBytes)} MiB");

    private static string LargeFilesIn(string folder) => string.Join(", ",
        new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Where(file => file.Length > 1 << 20)
            .Select(file => $"{Path.GetRelativePath(folder, file.FullName)} {MiB(file.Length)} MiB"));

    private static string MiB(long bytes) => (bytes / 1048576.0).ToString("F0", CultureInfo.InvariantCulture);

    private static async Task<long> StateOf(ChaosCluster cluster, HttpClient http)
    {
        var metrics = await http.GetStringAsync(new Uri(cluster.AddressOf(1), "/metrics"));
        return (long)MetricsSample.Read(metrics).Sum("raft_state_size_bytes");
    }
}
