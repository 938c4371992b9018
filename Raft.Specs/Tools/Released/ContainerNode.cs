using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Replicated;

namespace Raft.Specs.Tools.Released;

/// <summary>
/// A user's program: callers that use containers, with a node of their group or as its client over Akka.Remote. It is
/// compiled with this version and with each released one, so it uses only what all of them have.
/// </summary>
internal static class ContainerNode
{
    /// <summary>The verb that starts it with this version.</summary>
    public const string Verb = "container-node";

    /// <summary>The name of its group.</summary>
    public const string Group = "shared";

    /// <summary>The line that it prints when its callers have ended.</summary>
    public const string Idle = "the callers have ended";

    /// <summary>The callers run until a line on the standard input, and the node until the input ends.</summary>
    /// <param name="file">
    /// The configuration of its system, with its <c>name</c>, the <c>rest</c> of its callers, and for a client the
    /// <c>nodes</c>.
    /// </param>
    public static async Task<int> Run(string file)
    {
        var config = ConfigurationFactory.ParseString(File.ReadAllText(file))
            .WithFallback(RaftSettings.DefaultConfig());
        using var system = ActorSystem.Create("shop", config);
        var client = config.HasPath("nodes")
            ? RaftClient.Connect(system, Group, config.GetStringList("nodes").Select(Address.Parse))
            : RaftGroups.Get(system)
                .Start(Group, RaftSettings.Create(config.GetConfig("raft")), () => new ContainerMachine()).Client;
        var containers = new ReplicatedContainers(client, TimeSpan.FromSeconds(30));
        using var end = new CancellationTokenSource();
        var load = new ContainerLoad(containers, config.GetTimeSpan("rest"), Console.WriteLine)
            .Run(config.GetString("name"), end.Token);
        Console.ReadLine();
        await end.CancelAsync();
        await load;
        Console.WriteLine(Idle);
        Console.In.ReadToEnd();
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        return 0;
    }
}
