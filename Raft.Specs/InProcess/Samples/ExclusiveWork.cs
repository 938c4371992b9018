using Akka.Actor;
using Akka.Coordination;

namespace Shop;

public static class ExclusiveWork
{
    public static async Task<bool> Run(ActorSystem system, Func<CancellationToken, Task> work)
    {
        var lease = LeaseProvider.Get(system).GetLease("reports", "akka.coordination.lease.raft", "node-1");
        var lost = new CancellationTokenSource();
        if (!await lease.Acquire(_ => lost.Cancel()))
            return false;
        try
        {
            await work(lost.Token);
            return true;
        }
        finally
        {
            await lease.Release();
        }
    }
}
