using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Client;

namespace Shop;

public static class FirstScreen
{
    public static async Task<long> Run(string hocon)
    {
        using var system = ActorSystem.Create("shop", hocon);       // it names this node and the members
        IActorRef node = RaftGroups.Get(system).Start("bank", () => new Bank()).Node;
        var answer = await node.Ask<TypedAnswer<long>>(new Deposit("ana", 4));      // once a majority has it on disk

        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        return answer.Value;
    }
}
