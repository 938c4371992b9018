using System.Diagnostics.Metrics;
using System.Net;
using System.Text;
using Raft.Actors.Machines;
using Raft.Host.Security;

namespace Raft.Host.Course.Controller;

/// <summary>
/// Executes the requests of a controller. Each datagram is served or dropped, and counted. None can stop the node.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="settings">How it is controlled.</param>
/// <param name="log">Writes a line to the node's log.</param>
internal sealed class ControllerService(IControlledNode node, ControllerSettings settings, Action<string> log)
    : IDisposable
{
    /// <summary>The name of the meter.</summary>
    public const string MeterName = "Raft.Host.Controller";

    /// <summary>The most open requests; further ones are dropped.</summary>
    public const int MaxOpenRequests = 256;

    private static readonly Meter Meter = new(MeterName);

    private static readonly Counter<long> Datagrams = Meter.CreateCounter<long>(
        "raft.controller.datagrams", "{datagram}", "Datagrams of controllers, by request and outcome");

    private readonly RequestRate _rate = new(settings.MaxRequestsPerSecond);

    private int _openRequests;
    private volatile bool _isSuspended;
    private int _isPeerMessageLogged;

    /// <summary>
    /// Whether to accept datagrams from an address: only from this machine and the networks in the settings, and up to
    /// a rate. An answer is longer than its request, so a forged sender address must not send it to another machine.
    /// </summary>
    public bool Admits(IPAddress from)
    {
        if (!IPAddress.IsLoopback(from) && !settings.Networks.Any(network => network.Contains(from)))
        {
            Count("other", "unwanted");
            return false;
        }
        if (_rate.Allows(from))
            return true;
        Count("other", "too many");
        return false;
    }

    /// <summary>Takes one datagram.</summary>
    /// <param name="from">The sender's address.</param>
    /// <param name="datagram">Its bytes, which may change after the call.</param>
    /// <returns>The answer, or null when there is none.</returns>
    public Task<byte[]?> Take(IPAddress from, ReadOnlyMemory<byte> datagram)
    {
        if (datagram.Length > settings.MaxRequestBytes)
            return Drop("other", "oversized");
        if (ControllerMessage.Read(datagram) is not { } message || !ControllerRequest.IsKnown(message.Request))
            return Drop("other", "malformed");
        if (ControllerRequest.BetweenNodes.Contains(message.Request))
            return Ignore(message);
        if (_isSuspended && message.Request != ControllerRequest.Restart)
            return Drop(message.Request, "down");
        return Serve(from, message);
    }

    public void Dispose() => _rate.Dispose();

    private Task<byte[]?> Serve(IPAddress from, ControllerMessage message)
    {
        switch (message.Request)
        {
            case ControllerRequest.Store or ControllerRequest.Retrieve when node.Leader != node.Name:
            case ControllerRequest.LeaderInfo:
                return Answer(message, LeaderInfo());
            case ControllerRequest.Store when message.Key is { } key && ProblemOf(key, message.Stored) is null:
                return ServeBounded(message, () => Store(from, key, message.Stored));
            case ControllerRequest.Store:
                return Drop(message.Request, "malformed");
            case ControllerRequest.Retrieve:
                return ServeBounded(message, () => Retrieve(from));
            default:
                Order(message.Request);
                return Recorded(from, message);
        }
    }

    private void Order(string request)
    {
        log($"{node.Name} executes a controller's request: {request}");
        switch (request)
        {
            case ControllerRequest.ConvertFollower:
                node.StepDown();
                break;
            case ControllerRequest.Timeout:
                node.Campaign();
                break;
            case ControllerRequest.Shutdown:
                _isSuspended = true;
                node.Suspend();
                break;
            case ControllerRequest.Restart when _isSuspended:
                _isSuspended = false;
                node.Resume();
                break;
            default:                            // RESTART has no effect on a running node
                break;
        }
    }

    private byte[] LeaderInfo() =>
        new ControllerMessage(
            node.Name, ControllerRequest.LeaderInfo, node.Term, ControllerMessage.LeaderKey, node.Leader).ToBytes();

    private async Task<byte[]?> Store(IPAddress from, string key, string value)
    {
        await node.Store(from, key, value);
        return null;
    }

    private async Task<byte[]?> Recorded(IPAddress from, ControllerMessage order)
    {
        await node.Record(from, order.Request, isRead: false);
        return await Answer(order, null);
    }

    private async Task<byte[]?> Retrieve(IPAddress from)
    {
        await node.Record(from, ControllerRequest.Retrieve, isRead: true);
        var found = await node.Committed(ControllerMessage.MaxAnswerBytes);
        // Meanwhile another node may be the leader. A suspended node sends no answer.
        if (_isSuspended)
            return null;
        return found is var (entries, omitted) && node.Leader == node.Name
            ? ControllerMessage.Logs(node.Name, node.Term, entries, omitted, settings.KeyCase)
            : LeaderInfo();
    }

    private async Task<byte[]?> ServeBounded(ControllerMessage message, Func<Task<byte[]?>> serve)
    {
        if (Interlocked.Increment(ref _openRequests) > MaxOpenRequests)
        {
            Interlocked.Decrement(ref _openRequests);
            return await Drop(message.Request, "busy");
        }
        try
        {
            var answer = await serve();
            Count(message.Request, "served");
            return answer;
        }
        catch (TimeoutException)
        {
            return await Drop(message.Request, "unanswered");
        }
        finally
        {
            Interlocked.Decrement(ref _openRequests);
        }
    }

    // The courses' nodes use these for elections and replication. Here the nodes use Akka.Remote, which accepts them
    // from members only. Any program can send a datagram, so it must not change a term or a log.
    private Task<byte[]?> Ignore(ControllerMessage message)
    {
        if (Interlocked.Exchange(ref _isPeerMessageLogged, 1) == 0)
            log($"{message.Request} arrived by UDP and has no effect: "
                + "the nodes use Akka.Remote");
        return Drop(message.Request, "ignored");
    }

    private static string? ProblemOf(string key, string value) =>
        KeyValueLimits.KeyProblem(key) ?? KeyValueLimits.ValueProblem(Encoding.UTF8.GetByteCount(value));

    private static Task<byte[]?> Answer(ControllerMessage message, byte[]? answer)
    {
        Count(message.Request, "served");
        return Task.FromResult(answer);
    }

    private static Task<byte[]?> Drop(string request, string outcome)
    {
        Count(request, outcome);
        return Task.FromResult<byte[]?>(null);
    }

    private static void Count(string request, string outcome) =>
        Datagrams.Add(1, new KeyValuePair<string, object?>("request", request), new("outcome", outcome));
}
