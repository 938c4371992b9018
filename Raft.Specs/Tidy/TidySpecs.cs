using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Nodes;

namespace Raft.Specs.Tidy;

/// <summary>The rules of style that a program can check.</summary>
public sealed class TidySpecs
{
    private static readonly string[] ClocksAndRandomNumbers =
    [
        "DateTime.Now", "DateTime.UtcNow", "DateTimeOffset", "Environment.Tick", "Stopwatch",
        "Thread.Sleep", "Task.Delay",
        "new Random()", "Random.Shared", "Guid.NewGuid",
    ];

    [Fact]
    public void The_consensus_uses_no_actor_no_clock_no_random_numbers_and_no_disk()
    {
        var files = Repository.Files("Raft.Actors/Consensus", ".cs").ToList();

        Assert.NotEmpty(files);
        Nothing(files.SelectMany(f => f.Uses(
        [
            .. ClocksAndRandomNumbers, "Akka.", "System.IO", "File.", "Stream", "Console.", "async ", "await ",
            "lock (",
        ])));
    }

    [Fact]
    public void A_state_machine_uses_no_clock_and_no_random_numbers() =>
        Nothing(Repository.Files("Raft.Actors/Machines", ".cs").Concat(Repository.Files("Raft.Actors/KeyValue", ".cs"))
            .Where(f => !f.Path.Contains("/Client/", StringComparison.Ordinal))
            .SelectMany(f => f.Uses(ClocksAndRandomNumbers)));

    [Fact]
    public void A_node_gets_its_clock_and_its_random_numbers_from_outside() =>
        Nothing(Repository.Files("Raft.Actors/Node", ".cs").SelectMany(f => f.Uses(ClocksAndRandomNumbers)));

    [Fact]
    public void No_two_types_have_the_same_name()
    {
        // The types of etcd's protocol have the names of etcd.
        var types = new[] { typeof(RaftEvent).Assembly, typeof(NodePlan).Assembly }.SelectMany(part => part.GetTypes())
            .Where(type => !type.IsNested && type.Namespace?.StartsWith("Raft.", StringComparison.Ordinal) == true
                && type.Namespace != typeof(PutRequest).Namespace);

        Nothing(types.GroupBy(type => type.Name).Where(same => same.Count() > 1)
            .Select(same => string.Join(" and ", same)));
    }

    [Fact]
    public void Every_setting_is_read()
    {
        var readers = string.Join('\n', Repository.Files("Raft.Actors", ".cs").SelectMany(f => f.Lines));
        var ours = Settings.OfTheProduct().Where(s => !s.IsPlugIns).ToList();

        Assert.True(ours.Count > 20, $"only {ours.Count} settings were found");
        Nothing(ours
            .Where(s => !readers.Contains($"\"{s.Path}\"", StringComparison.Ordinal))
            .Select(s => $"no code reads raft.{s.Path}"));
    }

    [Fact]
    public void No_message_and_no_event_uses_the_default_serializer_of_Akka()
    {
        using var system = ActorSystem.Create("tidy", RaftSettings.DefaultConfig());
        var spoken = typeof(RaftEvent).Assembly.GetTypes().Where(t => !t.IsAbstract && IsSpoken(t)).ToList();

        Assert.True(spoken.Count > 30, $"only {spoken.Count} types were found");
        Nothing(spoken
            .Where(t => system.Serialization.FindSerializerForType(t).Identifier != RaftSerializer.SerializerId)
            .Select(t => $"{t.Name} is not bound to {nameof(RaftSerializer)}"));
    }

    private static bool IsSpoken(Type type) =>
        typeof(RaftEvent).IsAssignableFrom(type) || typeof(PeerMessage).IsAssignableFrom(type)
        || typeof(IClientRequest).IsAssignableFrom(type) || typeof(CommandAnswer).IsAssignableFrom(type)
        || typeof(ReadAnswer).IsAssignableFrom(type) || type == typeof(PeerEnvelope) || type == typeof(ClientReturn)
        || type == typeof(ReturnBatch) || type == typeof(NodeStatus) || type == typeof(LogPage)
        || type == typeof(StateHash);

    private static void Nothing(IEnumerable<string> offences)
    {
        var all = offences.ToList();
        Assert.True(all.Count == 0, $"{all.Count}:\n{string.Join('\n', all.Take(60))}");
    }
}
