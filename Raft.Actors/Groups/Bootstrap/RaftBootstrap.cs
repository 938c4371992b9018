using Akka.Event;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>The order to found groups whose empty nodes wait. It is the same as <c>raft bootstrap</c>.</summary>
public static class RaftBootstrap
{
    internal const string NoGroup = "This process has no node of any group. Ask one that has a data folder.";

    internal static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan LongestRound = TimeSpan.FromSeconds(10), Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// Founds all groups of this process, together with their other members. It first asks every member, and refuses
    /// if one is silent or has data of any group. Call it only at an operator's request: a program that calls it at
    /// each start founds an empty cluster whenever its volumes are missing.
    /// </summary>
    /// <param name="groups">The groups of any one member: <c>RaftGroups.Get(system)</c>.</param>
    /// <param name="only">
    /// The groups, sets or shards to found although others have data, such as a group that a release adds. Null or
    /// empty for a new cluster.
    /// </param>
    /// <param name="dryRun">Whether to only check.</param>
    /// <param name="timeout">The time limit; one minute by default.</param>
    /// <param name="cancel">Cancels the wait. Members that have the order go on.</param>
    /// <returns>Completes when each group has a leader, and its members know each other's disks.</returns>
    /// <exception cref="BootstrapRefusedException">The order was refused, and nothing has changed.</exception>
    /// <exception cref="TimeoutException">The order was given, but has not finished. It is safe to repeat.</exception>
    public static async Task<BootstrapResult> Run(
        RaftGroupsExtension groups, IReadOnlyCollection<string>? only = null, bool dryRun = false,
        TimeSpan? timeout = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(groups);
        var limit = timeout ?? DefaultTimeout;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero, nameof(timeout));
        var all = groups.All.OrderBy(group => group.Link.Shard?.Name ?? group.Name, StringComparer.Ordinal)
            .ThenBy(group => group.Link.Shard?.Index).ToList();
        if (all is not [var first, ..])
            throw new BootstrapRefusedException(NoGroup);
        var order = new BootstrapRequest(all.ConvertAll(LocalGroups.Describe), only ?? [], dryRun);
        var backups = await EarlierBackups.Find(all).ConfigureAwait(false);
        await CarryOut(order, all.ToDictionary(group => group.Name), first.Time, limit, cancel).ConfigureAwait(false);
        var result = order.Result
            ?? throw new BootstrapRefusedException(order.Refusal) { Reason = order.Reason, Command = order.Command };
        if (!dryRun)
            first.System.Log.Info("An operator's order has founded {0}", FoundingCheck.Some(result.Groups));
        return result with { Warning = EarlierBackups.Warning(backups, result.Groups) };
    }

    private static async Task CarryOut(
        BootstrapRequest order, Dictionary<string, RaftGroup> groups, TimeProvider time, TimeSpan limit,
        CancellationToken cancel)
    {
        var start = time.GetTimestamp();
        // Four rounds come before the first look at the time, and silent members can use up each of them.
        var share = TimeSpan.FromTicks(Math.Min(LongestRound.Ticks, limit.Ticks / 4));
        foreach (var round in order.Rounds())
        {
            cancel.ThrowIfCancellationRequested();
            if (order.Awaited is var (awaited, reason))
            {
                if (time.GetElapsedTime(start) + Pause + share > limit)
                    throw Unfinished(groups[awaited.Group], awaited, reason);
                await Task.Delay(Pause, time, cancel).ConfigureAwait(false);
            }

            var questions = round.Requests.ToDictionary(
                one => one.Key, one => NodeQuestion.Ask(groups[one.Key.Group], one.Key, one.Value, share));
            foreach (var (node, question) in questions)
            {
                if (await question.WaitAsync(cancel).ConfigureAwait(false) is { } answer)
                    round.Answers[node] = answer;
                await time.Resume();
            }
        }
    }

    private static TimeoutException Unfinished(RaftGroup group, KnownNode node, string reason) => new(
        $"The order was given, but has not finished. It is safe to repeat it. The group {group.Name} waits for {node}: "
        + reason + (group.Autopilot is { } autopilot ? $" (autopilot: {autopilot})" : ""));
}

/// <summary>What <see cref="RaftBootstrap.Run"/> has founded, or would found.</summary>
/// <param name="Groups">The groups. The name of a set stands for all its shards.</param>
/// <param name="Hosts">The processes that were asked.</param>
public sealed record BootstrapResult(IReadOnlyList<string> Groups, IReadOnlyList<BootstrapHost> Hosts)
{
    /// <summary>Says that this process has backups of the groups, so they may not be new; otherwise null.</summary>
    public string? Warning { get; init; }
}

/// <summary>A process, as the order has found it.</summary>
/// <param name="Node">The name of its node.</param>
/// <param name="Address">Its address for the other members.</param>
/// <param name="Folders">Its data folders; at most 8.</param>
/// <param name="Data">The groups that already had data there; at most 1,200.</param>
public sealed record BootstrapHost(
    string Node, string Address, IReadOnlyList<string> Folders, IReadOnlyList<string> Data);

/// <summary>The order to found groups was refused, and has changed nothing.</summary>
/// <param name="message">The reason, and what to do.</param>
public sealed class BootstrapRefusedException(string? message) : InvalidOperationException(message)
{
    /// <summary>The kind of the refusal, for scripts.</summary>
    internal BootstrapRefusal Reason { get; init; }

    /// <inheritdoc cref="FoundingCheck.Command"/>
    internal string? Command { get; init; }
}

/// <summary>Why an order to found groups was refused.</summary>
internal enum BootstrapRefusal
{
    /// <summary>A setting is wrong, or only some of the data exists. Read the message.</summary>
    NeedsOperator,

    /// <summary>A member has not started or joined yet. The same order may succeed later.</summary>
    TooEarly,

    /// <summary>All groups of the order exist, so there is nothing to do.</summary>
    AlreadyBootstrapped,
}
