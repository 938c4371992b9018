using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;

namespace Raft.Actors.Client;

/// <summary>
/// Renews the leases of all callers in this process. There is one command at a time. The renewals that arrive meanwhile
/// share the next one, so the number of entries does not grow with the number of leases.
/// </summary>
internal sealed class LeaseRenewals(RaftClient client)
{
    // Their command has at most 100 KB.
    private const int MostLeases = 10_000;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5), LongestWait = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private List<long>? _waiting;
    private Task<CommandAnswer> _last = Task.FromResult<CommandAnswer>(new CommandAnswer.Committed(0, 0, default));

    public async Task<KeyValueReply> Renew(long lease, TimeSpan timeout, CancellationToken cancel)
    {
        Task<CommandAnswer> answer;
        int place;
        lock (_gate)
        {
            if (_waiting is null or { Count: MostLeases })
                _last = Send(_waiting = [], _last);
            (answer, place) = (_last, _waiting.Count);
            _waiting.Add(lease);
        }

        try
        {
            var wait = TimeSpan.FromTicks(Math.Clamp(timeout.Ticks, 0, LongestWait.Ticks));
            return await answer.WaitAsync(timeout == Timeout.InfiniteTimeSpan ? timeout : wait, client.Time, cancel)
                .ConfigureAwait(false) switch
            {
                CommandAnswer.Committed done => ReplyOf(lease, place, KeyValueCodec.DecodeAnswer(done.Result)),
                var failure => KeyValueStore.Failure(failure),
            };
        }
        catch (TimeoutException)
        {
            return new KeyValueReply.Unknown("The cluster did not respond in time.");
        }
    }

    private static KeyValueReply ReplyOf(long lease, int place, KeyValueAnswer answer)
    {
        if (answer is not KeyValueAnswer.Renewed { TimesToLiveMs: var times } || place >= times.Count)
            return KeyValueStore.Unexpected(answer);
        var timeToLive = TimeSpan.FromMilliseconds(times[place]);
        return timeToLive > TimeSpan.Zero
            ? new KeyValueReply.Leased(new LeaseState(lease, timeToLive, timeToLive, []))
            : new KeyValueReply.Rejected(StoreProblem.NoSuchLease, 0);
    }

    private async Task<CommandAnswer> Send(List<long> leases, Task last)
    {
        // Always yields, because the caller has the lock and adds its lease after this call.
        await last.ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
            _waiting = _waiting == leases ? null : _waiting;
        ICheckedRights.Current = null;          // the command is for many callers
        var command = new ClientCommand(KeyValueCodec.Encode(new KeyValueCommand.Renew(leases)));
        return await client.Submit(command, RequestTimeout, CancellationToken.None).ConfigureAwait(false);
    }
}
