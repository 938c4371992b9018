using System.Collections.Concurrent;
using Raft.Actors.Protocol;
using Raft.Persistence;
using Raft.Specs.Released;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Released;

/// <summary>Three processes of <see cref="WritingNode"/>, compiled with a release or with this build.</summary>
internal sealed class WritingPrograms : IWritingCluster
{
    private readonly TempFolder _folder = TempFolder.Create("programs");
    private readonly Dictionary<int, HostProcess> _running = [];
    private readonly ConcurrentQueue<string> _acknowledged = new();
    private readonly string _released, _present;
    private readonly int _groups;
    private int _questions;

    private WritingPrograms(ProductBuild release, WritingNode.Kind kind)
    {
        _groups = kind == WritingNode.Kind.Placed ? PlacedErrands.Shards : 1;
        _released = Compile(release, "released");
        _present = Compile(ProductBuild.Present, "present");
        int[] ports = [.. MixedCluster.Members.Select(_ => FreePort.Next())];
        foreach (var node in MixedCluster.Members)
        {
            var data = Path.Combine(_folder, $"node-{node}").Replace('\\', '/');
            var members = string.Join(", ", ports.Select((port, i) => $"node-{i + 1} = \"127.0.0.1:{port}\""));
            var seeds = string.Join(", ", ports.Select(port => $"\"akka.tcp://shop@127.0.0.1:{port}\""));
            var settings = kind switch
            {
                WritingNode.Kind.Journal => $"{RaftPersistence.JournalId}.data-folder = \"{data}\"\n"
                    + $"raft {{ node = node-{node}, members {{ {members} }} }}",
                WritingNode.Kind.Placed =>
                    $"data = \"{data}\"\nraft.node = node-{node}\nakka.cluster.seed-nodes = [{seeds}]",
                _ => EmbeddedNode.Configure(_folder, node - 1, ports),
            };
            File.WriteAllText(ConfigOf(node), $$"""
                akka {
                  loglevel = WARNING
                  actor.provider = remote
                  remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{ports[node - 1]}} }
                }
                kind = {{kind}}
                raft.secret.text = "only for these specs"
                {{settings}}
                {{UpgradePace.Shared.Elections}}
                """);
        }

        string Compile(ProductBuild build, string name) => build.Compile(
            Path.Combine(_folder, name), typeof(WritingNode), typeof(Errands), typeof(TableErrands), typeof(Scribe),
            typeof(PlacedErrands), typeof(Wait));
    }

    public static async Task<IWritingCluster> Start(Release release, WritingNode.Kind kind)
    {
        var cluster = new WritingPrograms(await release.Build(), kind);
        foreach (var node in MixedCluster.Members)
            await cluster.Return(node, isReleased: true);
        return cluster;
    }

    public Task<List<int>> Leaders() => Wait.For("one node leads each group", async () =>
    {
        var leaders = new List<int>();
        foreach (var node in _running.Keys)
        {
            var roles = await Ask(node, WritingNode.AskRole);
            leaders.AddRange(roles.Where(role => role == nameof(NodeRole.Leader)).Select(_ => node));
        }

        return leaders;
    }, leaders => leaders.Count == _groups);

    public Task Stop(int node) => End(node, async process =>
    {
        process.CloseInput();
        Assert.True(await process.Exit(ProcessCluster.MaxWait) == 0, process.Error);
    });

    public Task Kill(int node) => End(node, process => process.Kill());

    public Task Return(int node, bool isReleased)
    {
        _running.Add(node, HostProcess.StartVersion(
            isReleased ? _released : _present, UpgradePace.Shared.Variables, ConfigOf(node)));
        _running[node].Follow(line =>
        {
            if (line.StartsWith(WritingNode.Wrote, StringComparison.Ordinal))
                _acknowledged.Enqueue(line[WritingNode.Wrote.Length..]);
        });
        return Task.CompletedTask;
    }

    public Task WritesContinue() => Task.WhenAll(_running.Values.Select(
        process => process.WaitForOutput(WritingNode.Wrote, process.Output.Split(WritingNode.Wrote).Length + 10)));

    public async Task<int> AssertNothingIsLost()
    {
        foreach (var node in MixedCluster.Members)
            await Ask(node, WritingNode.EndWrites);
        foreach (var node in MixedCluster.Members)
        {
            string[] content = [];
            await Wait.Until(
                $"node-{node} has each write, and the result of each timer and effect",
                async () => !_acknowledged.Except(content = await Ask(node, WritingNode.AskContent)).Any(),
                () => $"It lacks {string.Join(", ", _acknowledged.Except(content))}\n{Logs()}");
            Assert.Distinct(content);
        }

        AssertNoAlarm();
        return _acknowledged.Count;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _running.Values)
            await process.DisposeAsync();
        _folder.Dispose();
    }

    private void AssertNoAlarm() => Assert.DoesNotMatch("(replay|release)-differs", Logs());

    private string ConfigOf(int node) => Path.Combine(_folder, $"node-{node}.conf");

    private async Task End(int node, Func<HostProcess, Task> end)
    {
        await end(_running[node]);
        AssertNoAlarm();
        await _running[node].DisposeAsync();
        _running.Remove(node);
    }

    private async Task<string[]> Ask(int node, string question)
    {
        var (process, line) = (_running[node], $"{question} {++_questions}");
        process.Type(line);
        await process.WaitForOutput($"{line} = ");
        return process.Output.Split($"{line} = ")[1].Split('\n')[0].Split(',');
    }

    private string Logs() => string.Join('\n', _running.Select(one => $"node-{one.Key}:\n" + string.Join(
        '\n',
        (one.Value.Output + one.Value.Error).Split('\n').Where(line =>
            line.Split(' ')[0] is not ("wrote" or WritingNode.AskRole or WritingNode.AskContent)))));
}
