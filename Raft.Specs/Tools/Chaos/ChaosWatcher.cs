using System.Diagnostics;
using System.Text.Json;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// <c>raft watch</c> during the whole run. It must print each write of the keys with one client once, and in the order
/// of the log. After an event <c>lost</c> it has the present keys instead.
/// </summary>
internal sealed class ChaosWatcher : IAsyncDisposable
{
    private readonly HostProcess _watch;

    private ChaosWatcher(HostProcess watch) => _watch = watch;

    /// <summary>Starts it, and waits until it watches.</summary>
    public static async Task<ChaosWatcher> Start(IEnumerable<Uri> nodes)
    {
        var watch = HostProcess.Start(
            "watch", "--json", "--timeout", "60s", "--nodes", string.Join(',', nodes), ChaosClientState.OwnPrefix);
        await watch.WaitForOutput("\"start\"");
        return new ChaosWatcher(watch);
    }

    /// <summary>Waits until it has printed all acknowledged writes. Returns what is wrong.</summary>
    public async Task<List<string>> Check(IReadOnlyCollection<string> acknowledged)
    {
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(100))
        {
            var (seen, problems) = Read(_watch.Output);
            if (problems.Count > 0 || acknowledged.All(seen.Contains))
                return problems;
            if (_watch.HasExited)
                return [$"raft watch ended: {_watch.Error}"];
            if (clock.Elapsed > ProcessCluster.MaxWait)
                return [.. acknowledged.Except(seen).Take(10).Select(key => $"raft watch never showed {key}")];
        }
    }

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    /// <summary>The keys in the events, and the events that are repeated or in the wrong order.</summary>
    internal static (HashSet<string> Seen, List<string> Problems) Read(string output)
    {
        var (seen, problems, last) = (new HashSet<string>(), new List<string>(), 0L);
        // The last line may not be complete.
        var complete = output[..(output.LastIndexOf('\n') + 1)];
        foreach (var line in complete.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            using var json = JsonDocument.Parse(line);
            var (kind, index) = (json.RootElement.GetProperty("event").GetString(),
                json.RootElement.TryGetProperty("index", out var at) ? at.GetInt64() : 0);
            if (kind is not ("change" or "item" or "listed"))
                continue;
            var key = json.RootElement.TryGetProperty("key", out var name) ? name.GetString()! : "";
            if (kind == "change" && (index <= last || seen.Contains(key)))
                problems.Add($"raft watch repeats a change, or shows it late: {line}");
            if (kind != "item")
                last = index;
            if (kind != "listed")
                seen.Add(key);
        }

        return (seen, problems);
    }
}
