using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Replicated;

namespace Shop;

public static class Exclusive
{
    public static void AddReports(AkkaConfigurationBuilder akka, IConfiguration settings) => akka
        .WithClustering(new ClusterOptions
        {
            SeedNodes = settings.GetSection("seeds").Get<string[]>(),
            SplitBrainResolver = new LeaseMajorityOption { LeaseImplementation = new RaftLeaseOption() },
        })
        .WithRaftGroup<ContainerMachine>("leases", settings.GetSection("raft"))
        .WithSingleton<Reports>("reports", Props.Create<Reports>(), new ClusterSingletonOptions
        {
            LeaseImplementation = new RaftLeaseOption(),
        });
}

public sealed class Reports : UntypedActor
{
    protected override void PreStart() => Console.WriteLine("this process writes the reports");
    protected override void OnReceive(object message) => Unhandled(message);
}
