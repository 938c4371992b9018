using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Raft.Specs.Measure.OtherLibraries;

/// <summary>A node of dotNext over TCP. Its log flushes each entry, and it applies nothing.</summary>
internal static class DotNextNode
{
    public static async Task Run(string folder, int port, int[] ports)
    {
        var settings = new RaftCluster.TcpConfiguration(new IPEndPoint(IPAddress.Loopback, port))
        {
            ConfigurationStorage = null,
            LowerElectionTimeout = 1000,
            UpperElectionTimeout = 2000,
            TransmissionBlockSize = 64 * 1024,
            ColdStart = false,
        };
        var members = ((InMemoryClusterConfigurationStorage<EndPoint>)settings.ConfigurationStorage!)
            .CreateInitialConfigurationBuilder();
        foreach (var member in ports)
            members.Add(new IPEndPoint(IPAddress.Loopback, member));
        members.Build();
        await using var log = new WriteAheadLog(
            new WriteAheadLog.Options { Location = folder }, IStateMachine.CreateNoOp(100_000));
        await using var cluster = new RaftCluster(settings) { AuditTrail = log };
        await cluster.StartAsync();
        Callers.ReadCommands(PrintLeads, async (_, value) =>
        {
            await cluster.ReplicateAsync(new ReadOnlyMemory<byte>(value));
            return true;
        });

        void PrintLeads() => Console.WriteLine(cluster.Leader is { IsRemote: false } ? 1 : 0);
    }
}
