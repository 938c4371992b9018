using Raft.Actors.Hosting;

namespace Raft.AspNetCore;

/// <summary>Creates the first key, and the next one before a key expires or after it is revoked.</summary>
internal sealed class KeyRenewal(KeyRings rings, KeyRepository keys) : IInternalLeaderService
{
    // ASP.NET Core wants the next key days before it is used.
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private int Revocations => keys.Seen.Count(element => element.StartsWith("<revocation", StringComparison.Ordinal));

    public async Task Run(RaftLeaderContext leader, CancellationToken cancel)
    {
        var time = leader.Group.Time;
        while (true)
        {
            var (known, began) = (Revocations, time.GetTimestamp());
            rings.Renew();
            while (Revocations == known && time.GetElapsedTime(began) < Interval)
                await Task.Delay(TimeSpan.FromSeconds(1), time, cancel);
        }
    }
}
