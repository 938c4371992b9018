using Akka.Actor;
using Akka.Cluster;
using Raft.Actors;
using Raft.Actors.Replicated;
using Raft.Host.Configuration;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// One process of <see cref="SplitRound"/>: an actor system with a configuration file. It is a member of a cluster, a
/// node of the Raft group with the lease of that cluster, or both.
/// </summary>
internal static class SplitMember
{
    /// <summary>The verb that starts the process.</summary>
    public const string Verb = "split-member";

    /// <summary>The start of a line about the members of the cluster.</summary>
    public const string Mark = "members: ";

    /// <summary>The line of a process whose node of the group with the leases serves.</summary>
    public const string Serves = "the leases are served";

    /// <summary>The setting that starts a node of the group with the leases.</summary>
    public const string HasLeases = "has-leases";

    /// <summary>The setting with the type of one more actor of a member.</summary>
    public const string Work = "work";

    public static int Run(string[] arguments)
    {
        var config = ConfigSource.Load(arguments, []).Config.WithFallback(RaftSettings.DefaultConfig());
        // The parent process keeps the input open while it runs.
        new Thread(() => EndWithParent()) { IsBackground = true }.Start();
        using var system = ActorSystem.Create(config.GetString("system"), config);
        if (config.GetBoolean(HasLeases))
            _ = Announce(RaftGroups.Get(system).Start(
                "leases", RaftSettings.Create(config.GetConfig("raft")), () => new ContainerMachine()));
        if (config.GetString("akka.actor.provider") == "cluster")
            system.ActorOf(Props.Create(() => new MemberPrinter()));
        if (config.GetString(Work) is { Length: > 0 } work)
            system.ActorOf(Props.Create(Type.GetType(work, throwOnError: true)!), Work);
        system.WhenTerminated.Wait();
        return 0;
    }

    private static async Task Announce(RaftGroup leases)
    {
        await Wait.Until(Serves, () => leases.Link.Serving.IsReady);
        Console.WriteLine(Serves);
    }

    private static void EndWithParent()
    {
        while (Console.In.Read() >= 0)
        {
        }

        Environment.Exit(1);
    }

    /// <summary>Prints the members in the view of this process after each change.</summary>
    private sealed class MemberPrinter : UntypedActor, IWithTimers
    {
        private readonly Cluster _cluster = Cluster.Get(Context.System);
        private string _said = "";

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() =>
            Timers.StartPeriodicTimer("look", "look", TimeSpan.FromMilliseconds(100));

        protected override void OnReceive(object message)
        {
            var state = _cluster.State;
            var seen = state.Members.Select(member =>
                $"{member.Address.Port}{(member.Status == MemberStatus.Up ? "" : $" is {member.Status}")}"
                + (state.Unreachable.Contains(member) ? " is unreachable" : ""));
            var text = Mark + string.Join(", ", seen);
            if (text != _said)
                Console.WriteLine(_said = text);
        }
    }
}
