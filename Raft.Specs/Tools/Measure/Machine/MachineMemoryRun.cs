using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure machine-memory</c>: three processes with a hard heap limit take a <c>RaftMachine</c> through all
/// that needs a second copy of its state. A single failed allocation fails the run.
/// </summary>
/// <param name="stateMiB">The size of the state on the heap.</param>
/// <param name="itemBytes">The size of each item on the heap.</param>
/// <param name="heapMiB">The heap limit, or 0 for that of the manual's formula.</param>
internal sealed class MachineMemoryRun(int stateMiB, int itemBytes, int heapMiB)
{
    private static readonly int[] All = [0, 1, 2];

    private readonly int[] _ports = [.. All.Select(_ => FreePort.Next())];
    private readonly Dictionary<int, HostProcess> _running = [];
    private readonly List<string> _files = [];
    private long _peakBytes;
    private TimeSpan _cpu;

    private long HeapMiB => heapMiB > 0 ? heapMiB : 512 + (stateMiB * 5 / 2);

    private long Items => ((long)stateMiB << 20) / itemBytes;

    public async Task<bool> Run(Action<string> print)
    {
        using var folder = TempFolder.Create("machine-memory");
        _files.AddRange(All.Select(node => Configure(folder, node)));
        print($"{stateMiB} MiB of state in {Items:N0} items, under a heap limit of {HeapMiB} MiB");
        var clock = Stopwatch.StartNew();
        try
        {
            await Steps(step => print($"{clock.Elapsed.TotalSeconds,5:F0} s  {step}"));
        }
        catch (InvalidOperationException ended)
        {
            print(ended.Message);
            return false;
        }
        finally
        {
            await Kill([.. _running.Keys]);
        }

        print($"the limit held; a process had at most {MeasureVerb.MiB(_peakBytes)} of resident memory, and all "
            + $"used {_cpu.TotalSeconds:F0} s of CPU");
        return true;
    }

    private async Task Steps(Action<string> print)
    {
        // A new group would begin with the successor.
        Start(MachineMemoryNode.OldRelease, All);
        await Order("begin", All);
        await Kill(All);
        Start(MachineMemoryNode.NewRelease, All);
        await Order("write a", 0);
        await Order("expect a", All);
        print($"filled; the live heaps are {await Order("heap", All)}");

        await Task.WhenAll(Order("snapshot", 1, 2), Order("write b", 0));
        print("replaced every item while two nodes took snapshots");

        await Kill(2);
        await Order("write c", 0);
        await Order("snapshot", 0, 1);
        Start(MachineMemoryNode.NewRelease, 2);
        await Order("write d", 0);
        await Order("expect d", All);
        print("a killed node caught up from the leader's snapshot while every item was replaced");

        await Order("activate", 0);
        await Order("expect D", All);
        print("activated a successor that copies every item");

        await Order("write e", 0);
        await Order("expect e", All);
        print("replaced every item again, and all nodes have all of them");
    }

    private void Start(string release, params int[] nodes)
    {
        var limit = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"{HeapMiB << 20:X}" };
        foreach (var node in nodes)
            _running[node] = HostProcess.StartSpecs(limit, MachineMemoryNode.Verb, _files[node], release);
    }

    private async Task Kill(params int[] nodes)
    {
        foreach (var node in nodes)
        {
            await using var process = _running[node];
            _running.Remove(node);
            if (process.HasExited)
                continue;
            _peakBytes = Math.Max(_peakBytes, process.Memory.Peak);
            _cpu += process.Cpu;
        }
    }

    /// <summary>Returns the answers. A node limits the time of each request, and ends if one fails.</summary>
    private async Task<string> Order(string order, params int[] nodes)
    {
        var earlier = nodes.ToDictionary(node => node, node => AnswersOf(node).Count);
        Array.ForEach(nodes, node => _running[node].Type(order));
        while (nodes.Any(node => AnswersOf(node).Count == earlier[node]))
        {
            var ended = _running.Values.FirstOrDefault(process => process.HasExited);
            await Task.Delay(200);
            if (ended is not null)
                throw new InvalidOperationException($"a node ended during '{order}':\n{ended.Output}\n{ended.Error}");
        }

        return string.Join(", ", nodes.Select(node => AnswersOf(node)[^1]));
    }

    private List<string> AnswersOf(int node) =>
        [.. _running[node].Output.Split(MachineMemoryNode.Done).Skip(1).Select(rest => rest.Split('\n')[0])];

    // The share has 1 MiB for the sessions. Without old entries, the killed node needs a snapshot at any size.
    private string Configure(string folder, int node)
    {
        var file = Path.Combine(folder, $"node-{node + 1}.conf");
        File.WriteAllText(file, $$"""
            items = {{Items}}
            item-bytes = {{itemBytes}}
            akka {
              loglevel = WARNING
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[node]}} }
            }
            {{EmbeddedNode.Configure(folder, node, _ports)}}
            raft {
              state-share = {{(2 * stateMiB) + 1}}MiB
              snapshot { retain-entries = 0, archive-share = 0 }
              heartbeat-interval = 500ms
              election-timeout { min = 5s, max = 10s }
            }
            """);
        return file;
    }
}
