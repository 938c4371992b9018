using System.Globalization;
using Raft.Host.Demo;
using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Host.Cli;

/// <summary>The output of the demo for people: one line per event, and once a list of commands to try.</summary>
internal sealed class DemoScreen : IDemoOutput
{
    private readonly string _raft = CommandLine.ProgramName;
    private readonly IAnsiConsole _console;
    private readonly string _data;
    private readonly bool _hadData;

    /// <param name="console">The terminal.</param>
    /// <param name="data">The folder that holds the nodes' folders.</param>
    public DemoScreen(IAnsiConsole console, string data)
    {
        _hadData = Directory.Exists(data);
        // The terminal wraps long lines, and not this program. Then a user can copy a long command as one line.
        console.Profile.Width = short.MaxValue;
        (_console, _data) = (console, data);
    }

    public void Started(DemoNode node) => Event($"[grey]{node.Name} starts: process {node.Process!.Id}[/]");

    public void Leads(DemoNode leader, long term) =>
        Event($"[green]term {term}: {leader.Name} leads[/] [grey]({ProcessOf(leader)})[/]");

    public void NoLeader(long term) => Event($"[yellow]term {term}: no leader[/]");

    public void Restarted(DemoNode node) => Event($"[green]{node.Name} runs again[/]");

    public void Stopped(DemoNode node, string how)
    {
        Event($"[red]{node.Name} has stopped: {Markup.Escape(how)}[/]");
        _console.MarkupLine($"              [grey]to start it again:[/] {Markup.Escape(Order("start", node.Name))}");
    }

    public void FailedToStart(DemoNode node)
    {
        Event($"[red]{node.Name} does not start: {Markup.Escape(node.Ending)}[/]");
        foreach (var line in node.LastLines)
            _console.WriteLine("  " + line);
    }

    public void Waits(string why)
    {
        Event($"[yellow]{Markup.Escape(why)}[/]");
        if (_hadData)
            _console.MarkupLine(
                $"              [grey]{Markup.Escape(_data)} can have the data of a demo with more nodes: "
                + "use the same --nodes, or another --data DIR[/]");
    }

    public void NotMembers(IReadOnlyList<DemoNode> nodes)
    {
        foreach (var node in nodes)
            Event($"[yellow]{node.Name} is not a member yet:[/] {_raft} add {node.Name} 127.0.0.1:{node.RemotingPort}");
    }

    public void Autopilot(string what) => Event($"[grey]autopilot:[/] {Markup.Escape(what)}");

    public void Stopping() => Event("[grey]stopping[/]");

    public void Ready(IReadOnlyList<DemoNode> nodes, DemoNode leader, DemoNode? spare)
    {
        _console.WriteLine();
        foreach (var node in nodes)
            _console.MarkupLine($"  [bold]{node.Name}[/]  {node.Address.ToString().TrimEnd('/')}  [grey]"
                + $"peers on {node.RemotingPort}, data in {Markup.Escape(Path.Combine(_data, node.Name))}[/]");
        _console.WriteLine();
        _console.MarkupLine($"Watch it in a browser: [bold]{nodes[0].Address}[/]");
        _console.WriteLine();
        _console.WriteLine($"{leader.Name} leads: it writes each change to its log and copies it to the others. "
            + "Any node takes requests.");
        if (spare is not null)
            _console.WriteLine(
                $"Each node has only the address of {nodes[0].Name}. Autopilot adds and removes members.");
        _console.WriteLine();
        _console.WriteLine("Try, in another terminal:");
        if (nodes is not [{ HttpPort: 8001 }, _, _])
        {
            var addresses = string.Join(',', nodes.Select(node => node.Address.ToString().TrimEnd('/')));
            _console.MarkupLine($"  [bold]{Markup.Escape(ShellHint.Set(ClientVerb.NodesVariable, addresses))}[/]");
        }

        List<(string Command, string Remark)> hints =
        [
            ($"{_raft} set ana 4", "write: a majority has it on disk"),
            ($"{_raft} get ana", "read it back"),
            ($"{_raft} status", "the leader, and the log of each node"),
            ($"{_raft} shell", "the same at a prompt, with Tab and history"),
            ($"{_raft} watch", "every write as it happens"),
            ($"{_raft} top", "all nodes on one screen"),
            ($"etcdctl --endpoints={nodes[0].Address.Authority} get ana", "clients of etcd work too"),
        ];
        if (nodes.Count > 2)
            hints.Add((Order("kill", DemoControl.Leader), "kill the leader: another node is elected"));
        if (spare is not null)
            hints.Add((Order("start", spare.Name), "start another node: it joins the cluster"));
        var width = hints.Max(hint => hint.Command.Length);
        foreach (var (command, remark) in hints)
            _console.MarkupLine($"  [bold]{Markup.Escape(command.PadRight(width))}[/]  [grey]# {remark}[/]");
        _console.WriteLine();
        _console.MarkupLine($"Ctrl-C stops all of them. The next {Markup.Escape(_raft)} demo uses their data.");
        _console.WriteLine();
    }

    private void Event(string markup)
    {
        var now = DateTime.Now.ToString("HH:mm:ss.fff", CultureInfo.InvariantCulture);
        _console.MarkupLine($"[grey]{now}[/]  {markup}");
    }

    private static string ProcessOf(DemoNode node) =>
        node.Process is { HasExited: false } process
            ? string.Create(CultureInfo.InvariantCulture, $"process {process.Id}")
            : "started in another terminal";

    private string Order(string order, string node) =>
        $"{_raft} demo {order} {node}" + (_data == "data" ? "" : $" --data {ShellHint.Word(_data)}");
}
