using Akka.Event;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// The commands and reads of a journal's group. Each is tried again until the timeout, so an election only delays it.
/// </summary>
/// <param name="client">The group's client.</param>
/// <param name="timeout">The time limit of a call.</param>
/// <param name="commandBytes">The most bytes of a command.</param>
/// <param name="log">Gets the warnings about held recoveries.</param>
/// <param name="advice">Returns what to check if the group does not respond.</param>
internal sealed class GroupCalls(
    RaftClient client, TimeSpan timeout, int commandBytes, ILoggingAdapter log, Func<string> advice)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly LogThrottle _throttle = new(() => client.Time.GetElapsedTime(0));
    private volatile bool _hasAnswered;

    public RaftClient Client => client;

    public TimeProvider Time => client.Time;

    public int CommandBytes => commandBytes;

    /// <summary>Whether the actor system or the only node has stopped, so that no call can succeed any more.</summary>
    public bool HasEnded => client.EndedBecause is not null;

    /// <summary>The reason if the last command was refused because the journal is full, or null.</summary>
    public string? FullBecause { get; private set; }

    public bool IsLate(long since) => Time.GetElapsedTime(since) >= timeout;

    public RaftJournalException Overdue() =>
        Unavailable($"the write has waited {timeout.TotalSeconds} s for earlier ones");

    /// <summary>Waits a moment before the next try.</summary>
    public Task Rest() => Task.Delay(Pause, Time);

    /// <summary>Replicates a command once, and returns its result and its position.</summary>
    public async Task<CommandAnswer.Committed> Execute(ReadOnlyMemory<byte> command, long since)
    {
        for (; ; await Rest().ConfigureAwait(false))
        {
            var left = timeout - Time.GetElapsedTime(since);
            switch (await client.Submit(new ClientCommand(command), AtLeastOnce(left), default).ConfigureAwait(false))
            {
                case CommandAnswer.Committed committed:
                    _hasAnswered = true;
                    if (JournalCommand.KindOf(command) != CommandKind.Reserved)
                        FullBecause = null;
                    return committed;
                case CommandAnswer.Busy when !IsLate(since):
                    break;
                case CommandAnswer.StateFull full:
                    throw new RaftJournalException(JournalProblem.Full, FullBecause =
                        $"The journal is full: {full.Reason}. Delete events or snapshots, or raise the limit");
                case (CommandAnswer.Refused or CommandAnswer.Failed or CommandAnswer.NeedsUpgrade) and var refused:
                    throw new RaftJournalException(JournalProblem.Refused, $"The journal refuses a write: {refused}");
                case var other:
                    throw Unavailable($"{other}");
            }
        }
    }

    /// <summary>Reads a page that has all writes that were acknowledged before, in any process.</summary>
    public async Task<JournalPage> Read(JournalQuery query, TimeSpan? limit = null, CancellationToken cancel = default)
    {
        var (read, since) = (new ClientRead(query.ToBytes(), ReadConsistency.Linearizable), Time.GetTimestamp());
        for (; ; await Rest().ConfigureAwait(false))
        {
            var answer = await client.Read(read, AtLeastOnce(Left()), cancel).ConfigureAwait(false);
            if (answer is ReadAnswer.Value value)
            {
                _hasAnswered = true;
                return PageOf(value);
            }

            if (HasEnded || Left() <= Pause)
                throw Unavailable((answer as ReadAnswer.Unavailable)?.Reason ?? $"{answer}");
        }

        TimeSpan Left() => (limit ?? timeout) - Time.GetElapsedTime(since);
    }

    /// <summary>
    /// Runs the first read of a recovery. A database is up before its applications, but this journal needs a majority
    /// of them. So until it has answered once, an actor waits and does not stop.
    /// </summary>
    public async Task<JournalPage> Recover(JournalQuery query, CancellationToken cancel)
    {
        while (true)
        {
            var isHeld = !_hasAnswered;
            try
            {
                return await Read(query, null, cancel).ConfigureAwait(false);
            }
            catch (RaftJournalException silent) when (isHeld && !HasEnded)
            {
                lock (_throttle)
                {
                    if (!_hasAnswered && _throttle.Allows(this))
                        log.Warning("Persistent actors wait for their recovery. {0}", silent.Message);
                }
            }
        }
    }

    /// <summary>
    /// Reads what this process's node has now, without a round trip. Null if it has none, or is busy.
    /// </summary>
    public async Task<JournalPage?> Peek(JournalQuery query) =>
        client.Own?.Invoke() is { CannotServe: false, Link.Serving.IsLagging: false }
        && await client.Read(query.ToBytes(), ReadConsistency.Stale, TimeSpan.Zero).ConfigureAwait(false)
            is ReadAnswer.Value value ? PageOf(value) : null;

    private static JournalPage PageOf(ReadAnswer.Value value) =>
        JournalPage.Read(value.Result) with { Position = value.AppliedIndex };

    private static TimeSpan AtLeastOnce(TimeSpan left) => left > Pause ? left : Pause;

    private RaftJournalException Unavailable(string reason) =>
        new(JournalProblem.Unavailable, $"The journal is not available: {reason}. {advice()}");
}
