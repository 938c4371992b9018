using System.Globalization;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>Some <see cref="JournalProcess"/> with one journal.</summary>
internal sealed class JournalProcesses : IAsyncDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("journal");
    private readonly Dictionary<string, string> _variables = [];
    private readonly string? _program;

    /// <summary>Starts three nodes with the default settings.</summary>
    /// <param name="heapBytes">The limit of each heap, or 0. With one, the processes also count their bytes.</param>
    /// <param name="program">A program that runs <see cref="JournalProcess"/>, or null for this one.</param>
    public JournalProcesses(long heapBytes = 0, string? program = null)
    {
        _program = program;
        if (heapBytes > 0)
            _variables["DOTNET_GCHeapHardLimit"] = $"{heapBytes:x}";
        int[] ports = [FreePort.Next(), FreePort.Next(), FreePort.Next()];
        All = [.. ports.Select((port, i) => Start(i, $$"""
            counts-bytes = {{(heapBytes > 0 ? "on" : "off")}}
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}} }
            akka.persistence.journal.raft.data-folder = "{{FolderOf(i).WithSlashes()}}"
            raft.node = node-{{i}}
            raft.members { {{string.Join(", ", ports.Select((other, n) => $"node-{n} = \"127.0.0.1:{other}\""))}} }
            """))];
    }

    /// <summary>Starts one process with Akka.Persistence.Sql.</summary>
    public JournalProcesses(string connection) => All = [Start(0, SqlPlugin.On(connection))];

    public HostProcess[] All { get; }

    public string FolderOf(int node) => Path.Combine(_folder, $"{node}");

    public void Restart(int node) => All[node] = Start(node, null);

    public async Task<double[]> Ask(int node, string line)
    {
        const string mark = "\n" + JournalProcess.Answer;
        var (process, known) = (All[node], All[node].Output.Length);
        process.Type(line);
        await Wait.Until($"'{line}' is done", () => process.HasExited || Answers().Length > 1, () => process.Output);
        Assert.False(process.HasExited, $"{process.Output}\n{process.Error}");
        var numbers = Answers()[1].Split('\n')[0].Split(' ');
        return [.. numbers.Select(one => double.Parse(one, CultureInfo.InvariantCulture))];

        string[] Answers() => $"\n{process.Output[known..]}".Split(mark);
    }

    public async Task<(bool Leads, long Applied, long StateBytes, long Term)> Status(int node) =>
        await Ask(node, "status") is var seen ? (seen[0] == 1, (long)seen[1], (long)seen[2], (long)seen[3]) : default;

    /// <summary>The time that the JIT compilers of all processes have taken so far.</summary>
    public async Task<double> CompiledSeconds() =>
        (await Task.WhenAll(All.Select((_, node) => Ask(node, "compiled")))).Sum(answer => answer[0]);

    /// <summary>Waits for a leader, and returns the node after it.</summary>
    public async Task<int> Follower()
    {
        var node = 0;
        await Wait.Until("a node leads", async () => (await Status(node++ % All.Length)).Leads);
        return node % All.Length;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in All)
            await process.DisposeAsync();
        _folder.Dispose();
    }

    private HostProcess Start(int node, string? settings)
    {
        var file = $"{FolderOf(node)}.conf";
        if (settings is not null)
            File.WriteAllText(file, $"akka.loglevel = WARNING\n{settings}");
        return _program is null
            ? HostProcess.StartSpecs(_variables, JournalProcess.Verb, file)
            : HostProcess.StartVersion(_program, file);
    }
}
