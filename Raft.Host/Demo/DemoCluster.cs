using System.Diagnostics;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Host.Demo;

/// <summary>Starts the demo's processes, reports their events, and stops them at its end.</summary>
/// <param name="nodes">The nodes.</param>
/// <param name="first">Those that it starts; the others wait for <c>raft demo start</c>.</param>
/// <param name="output">Gets the events.</param>
/// <param name="data">The folder that holds the nodes' folders.</param>
internal sealed class DemoCluster(
    IReadOnlyList<DemoNode> nodes, IReadOnlyList<DemoNode> first, IDemoOutput output, string data)
{
    // Short enough to show each election, and no load for the nodes.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);

    // A first election needs one or two seconds, and more on a busy machine.
    private static readonly TimeSpan UsualStart = TimeSpan.FromSeconds(10);

    private readonly HashSet<DemoNode> _started = [];
    private readonly HashSet<DemoNode> _stopped = [];
    private readonly HashSet<DemoNode> _restarted = [];
    private (long Term, string? Leader) _seen;
    private string? _autopilot;
    private bool _isReady;
    private bool _isLate;

    /// <summary>Refuses to start if a port is in use.</summary>
    /// <exception cref="UsageException">A port is in use.</exception>
    public void CheckPorts()
    {
        foreach (var node in nodes)
        {
            var problem = Ports.Problem("127.0.0.1", node.HttpPort) ?? Ports.Problem("127.0.0.1", node.RemotingPort);
            if (problem is not null)
                throw new UsageException(
                    $"{node.Name}: {problem}; stop it, or use --port-offset 100 and --data DIR");
        }
    }

    public async Task<int> Run(CancellationToken stop)
    {
        await using var control = await DemoControl.Start(nodes);
        using var address = new DemoAddress(data);
        address.Publish(control.Access, nodes[0].Address.AbsoluteUri.TrimEnd('/'));
        try
        {
            foreach (var node in first)
            {
                node.Start(control.Access);
                ReportStart(node);
            }
            return await Watch(stop);
        }
        finally
        {
            output.Stopping();
            await Task.WhenAll(nodes.Select(node => node.Stop(StopGrace)));
        }
    }

    private void ReportStart(DemoNode node)
    {
        if (node.Process is not null && _started.Add(node))
            output.Started(node);
    }

    private async Task<int> Watch(CancellationToken stop)
    {
        using var client = new ClusterClient([.. nodes.Select(node => node.Address)], TimeSpan.FromMilliseconds(500));
        var clock = Stopwatch.StartNew();
        while (!stop.IsCancellationRequested)
        {
            var views = await client.GetStatus(CancellationToken.None);
            var running = nodes.Zip(views, (node, view) => (Node: node, view.Status)).ToList();
            if (stop.IsCancellationRequested)
                break;
            if (FailedToStart() is { } failed)
            {
                output.FailedToStart(failed);
                return failed.Process!.ExitCode == ExitCode.Usage ? ExitCode.Usage : ExitCode.Unavailable;
            }
            ReportStops(running);
            ReportLeader(running);
            ReportAutopilot(running);
            if (!_isReady && !_isLate && clock.Elapsed > UsualStart
                && new ClusterView(views).WhyNoLeader() is { } why)
            {
                _isLate = true;
                output.Waits(why);
            }
            await Task.Delay(PollInterval, stop).ContinueWith(_ => { }, TaskScheduler.Default);
        }
        return ExitCode.Done;
    }

    // The demo kills no node before the first leader. So a node that ends before it cannot run on this machine.
    private DemoNode? FailedToStart() =>
        _isReady ? null : nodes.FirstOrDefault(node => node.Process is { HasExited: true, ExitCode: < 128 });

    private void ReportStops(List<(DemoNode Node, StatusBody? Status)> running)
    {
        foreach (var (node, status) in running)
        {
            ReportStart(node);
            // A node that runs again was started in another terminal, which shows how it ends.
            if (status is not null && _stopped.Remove(node) && _restarted.Add(node))
                output.Restarted(node);
            else if (status is null && node.Process is { HasExited: true } && _stopped.Add(node))
                output.Stopped(node, _restarted.Remove(node) ? "its process ended" : node.Ending);
        }
    }

    private void ReportAutopilot(List<(DemoNode Node, StatusBody? Status)> running)
    {
        var now = running.Find(one => one.Node.Name == _seen.Leader).Status?.Autopilot;
        if (now is null || now == _autopilot)
            return;
        _autopilot = now;
        output.Autopilot(now);
    }

    private void ReportLeader(List<(DemoNode Node, StatusBody? Status)> running)
    {
        var term = running.Max(node => node.Status?.Term ?? 0);
        var leader =
            running.FirstOrDefault(node => node.Status is { Role: "leader" } status && status.Term == term).Node;
        if (term == 0 || (term, leader?.Name) == _seen)
            return;
        if (leader is not null)
            output.Leads(leader, term);
        else if (_seen.Leader is not null)
            output.NoLeader(term);
        _seen = (term, leader?.Name);
        if (leader is null || _isReady)
            return;
        _isReady = true;
        output.Ready([.. _started.OrderBy(node => node.Number)], leader, nodes.FirstOrDefault(
            node => node.Process is null));
        var status = running.Find(one => one.Node == leader).Status!;
        if (status.Autopilot is null)
            output.NotMembers([.. _started.Where(
                node => node != leader && status.Peers.All(peer => peer.Node != node.Name))]);
    }
}
