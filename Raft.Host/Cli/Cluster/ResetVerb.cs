using System.CommandLine;
using System.Diagnostics;
using System.Net;
using Raft.Host.Api;
using Raft.Host.Client;

namespace Raft.Host.Cli;

/// <summary><c>raft reset NODE</c>: replaces the state of a node by that of the leader.</summary>
internal sealed class ResetVerb : ClientVerb
{
    private static readonly TimeSpan StatusInterval = TimeSpan.FromMilliseconds(200);

    private readonly Argument<string> _node = new("NODE") { Description = "The node whose state is wrong" };

    public ResetVerb()
        : base(
            "reset",
            "Discard the state of a running node, and wait until it has that of the leader. Use it if the nodes have "
                + "diverged. The node keeps the discarded state in snapshots.db-reset, and deletes that of its last "
                + "reset.",
            "raft reset node-3               # prints: node-3 has the state of node-1") => Add(_node);

    protected override bool IsForAnyGroup => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var (name, view) = (line.GetValue(_node)!, await cluster.GetMemberStatus(cancel));
        if (view.Nodes.All(node => node.Status is null))
            return FailWithoutStatus(line, view.Nodes);
        if (view.Nodes.FirstOrDefault(node => node.Status?.Node == name) is not { } node)
        {
            var isUnknown = view.Find(name) is null;
            WriteError(line, isUnknown
                ? $"{name} is not a member"
                : $"{name} does not respond: start it, or name its address with --nodes");
            return isUnknown ? ExitCode.NotFound : ExitCode.Unavailable;
        }

        var answer = await cluster.Ask(
            node.Address, HttpMethod.Post, $"/v1/reset?node={Uri.EscapeDataString(name)}", cancel);
        if (!answer.Ok)
            return Fail(line, answer);
        var index = answer.Read(ApiJson.Bodies.ResetBody).Index;
        if (await WaitForState(cluster, node.Address, index, TimeoutOf(line), cancel) is { } leader)
        {
            WriteError(line, $"{name} keeps its former state in snapshots.db-reset in its data folder, until its next "
                + "reset. Its log says how to read it");
            return Report(line, answer, output => output.WriteLine($"{name} has the state of {leader}"));
        }

        WriteError(line, $"the reset of {name} is not confirmed: the node has restarted, does not respond or has no "
            + "leader. Look at its log, and repeat the reset only if raft hash shows that it still differs");
        return ExitCode.Unavailable;
    }

    /// <summary>
    /// Returns the leader when the node has the state. A large state takes long, so the time limit is only for a node
    /// without a leader or without a response. A node that restarts meanwhile can have its former state again.
    /// </summary>
    private static async Task<string?> WaitForState(
        ClusterClient cluster, Uri node, long index, TimeSpan timeout, CancellationToken cancel)
    {
        var wasDown = false;
        for (var silence = Stopwatch.StartNew(); silence.Elapsed < timeout; await Task.Delay(StatusInterval, cancel))
        {
            var answer = await cluster.Ask(node, HttpMethod.Get, "/v1/status", cancel);
            var status = answer.Ok ? answer.Read(ApiJson.Bodies.StatusBody) : null;
            if (status is { Leader: { } leader } && status.AppliedIndex >= index)
                return wasDown && status.Alarm is not null ? null : leader;
            // Without its state a node has no users, and refuses their tokens.
            if (status?.Leader is not null || (answer.Status == HttpStatusCode.ServiceUnavailable
                && (await cluster.Ask(node, HttpMethod.Get, "/health/live", cancel)).Ok))
                silence.Restart();
            else
                wasDown |= status is null;
        }

        return null;
    }
}
