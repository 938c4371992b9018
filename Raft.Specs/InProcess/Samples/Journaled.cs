using System.Data.Common;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.Extensions.Configuration;
using Raft.Actors.Client;
using Raft.Persistence;
using Raft.Testing;

namespace Shop;

/// <summary>The code of the page about persistent actors.</summary>
public static class Journaled
{
    public static void Add(AkkaConfigurationBuilder akka, IConfiguration configuration)
    {
        akka.WithRaftPersistence(configuration.GetSection("raft"));
    }

    public static ActorSystem Start(Config config)
    {
        var system = ActorSystem.Create("shop", config.WithFallback(RaftPersistence.DefaultConfig()));
        RaftPersistence.Get(system);    // starts the node, also in a process without persistent actors
        return system;
    }

    public static async Task Import(ActorSystem system, DbConnection connection)
    {
        await SqlCopy.Import(system, connection, progress: Console.WriteLine);
    }

    public static async Task Restore(IConfiguration configuration, string file)
    {
        using var backup = Backup.Open(File.OpenRead(file));
        await RaftPersistence.Offline(configuration.GetSection("raft"), node => node.Restore(backup));
    }

    public static object AfterACrash(Props account, object deposit, object getBalance)
    {
        using var cluster = new RaftTestCluster(node => RaftPersistence.Get(node.System), hocon: RaftPersistence.Hocon);
        cluster.Wait(cluster.Nodes[0].System.ActorOf(account).Ask(deposit));
        cluster.Crash(cluster.Nodes[0]);
        var balance = cluster.Wait(cluster.Nodes[1].System.ActorOf(account).Ask(getBalance));
        return balance;
    }

    public sealed record Close;

    public sealed class Order : ReceivePersistentActor
    {
        public Order(string id)
        {
            PersistenceId = id;
            RecoverAny(_ => { });
            CommandAsync<Close>(async _ =>
            {
                // At once, because no projection reads this actor's events.
                await RaftPersistence.Get(Context.System).Forget(PersistenceId, Self);
                Context.Stop(Self);
            });
        }

        public override string PersistenceId { get; }
    }
}
