using Raft.Actors.Hosting;

namespace Raft.AspNetCore;

/// <summary>Creates the first key, and the next one before a key expires or after it is revoked.</summary>
internal sealed class KeyRenewal(KeyRings rings, KeyRepository keys) : IInternalLeaderService
{
    // ASP.NET Core wants the next key days before it is used.
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1), Tick = TimeSpan.FromSeconds(1);

    private int Revocations => keys.Seen.Count(element => element.StartsWith("<revocation", StringComparison.Ordinal));

    public async Task Run(RaftLeaderContext leader, CancellationToken cancel)
    {
        var (time, backoff) = (leader.Group.Time, Tick);
        while (true)
        {
            var (known, began) = (Revocations, time.GetTimestamp());
            // Until that date each new key would be revoked too, and the group has room for only so many.
            var pause = keys.RevokedUntil - DateTimeOffset.UtcNow ?? TimeSpan.Zero;
            if (pause <= TimeSpan.Zero)
            {
                rings.Renew();
                (pause, backoff) = rings.CanProtect() ? (Interval, Tick) : (backoff, AtMostInterval(2 * backoff));
            }

            while (Revocations == known && time.GetElapsedTime(began) < AtMostInterval(pause))
                await Task.Delay(Tick, time, cancel);
        }
    }

    private static TimeSpan AtMostInterval(TimeSpan pause) => pause < Interval ? pause : Interval;
}
