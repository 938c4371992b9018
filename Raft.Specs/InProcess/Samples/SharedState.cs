using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Replicated;

namespace Shop;

public static class SharedState
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    public static async Task<string> Run(ActorSystem system)
    {
        var group = RaftGroups.Get(system).Start("shared", () => new ContainerMachine());
        var shared = new ReplicatedContainers(group.Client, MaxWait);

        var dataId = shared.Value<int>("data_id");
        Check(await dataId.Set(1));
        Check(await dataId.Update(old => old.Or(0) + 1));

        var stock = shared.Dictionary<string, int>("stock");
        Check(await stock.Update([new("tea", 3), new("milk", 1)]));
        var milk = Check(await stock.Pop("milk"));

        var orders = shared.List<string>("orders");
        Check(await orders.Append("tea for ana"));
        Check(await orders.Extend(["tea for bob", "milk for eve"]));

        await using (var door = await shared.Lock("door").Acquire())
            Console.WriteLine($"no other owner has the lock while door.IsValid; its token is {door.Token}");

        var items = string.Join(", ", Check(await orders.Items()));
        return $"{Check(await dataId.Get()).Value}, {milk.Value}, {Check(await stock.Length())}, {items}";
    }

    // A problem in the cluster is an outcome, not an exception.
    private static T Check<T>(TypedAnswer<T> write) =>
        write.IsCommitted ? write.Value! : throw new InvalidOperationException($"{write.Outcome}");

    private static T Check<T>(TypedReadAnswer<T> read) =>
        read.IsAnswered ? read.Value! : throw new InvalidOperationException($"{read.Outcome}");
}
