using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.TestKit.Xunit2;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Nodes;
using Raft.Specs.Library.Node;
using Raft.Specs.Processes.Scenarios;

namespace Raft.Specs.Tidy;

/// <summary>The rules of style that a program can check.</summary>
public sealed partial class TidySpecs
{
    private const int MaxLines = 400;
    private const int MaxColumns = 120;

    /// <summary>The quotes of a raw string literal.</summary>
    private const string RawQuotes = "\"\"\"";

    private const string Self = "Raft.Specs/Tidy/TidySpecs.cs";

    /// <summary>The specs in real time: with processes, browsers or sockets.</summary>
    private static readonly string[] RealTime =
    [
        "Raft.Specs/Processes/", "Raft.Specs/Chaos/", "Raft.Specs/Docs/", "Raft.Specs/Released/", "Raft.Specs/Measure/",
        "Raft.Specs/Tools/", "Raft.Specs/Library/Autopilot/AutopilotGroupSpecs.cs",
        "Raft.Specs/Host/FakeOperations.cs", "Raft.Specs/Library/Storage/DiskGroup.cs", "Raft.Specs/Verbs/LongRun",
    ];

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
    public void A_file_has_at_most_400_lines() =>
        Nothing(Repository.Files("", ".cs", ".js", ".css")
            .Where(f => f.Lines.Length > MaxLines)
            .Select(f => $"{f.Path} has {f.Lines.Length} lines"));

    [Fact]
    public void A_line_has_at_most_120_columns()
    {
        var files = Repository.Files("", ".cs").ToList();

        Assert.NotEmpty(files);
        Nothing(files.SelectMany(f => CodeOf(f)
            .Where(l => l.Text.Length > MaxColumns)
            .Select(l => $"{f.Path}:{l.Number} has {l.Text.Length} columns")));
    }

    [Fact]
    public void Only_specs_with_real_processes_sleep() =>
        Nothing(Repository.Files("Raft.Specs", ".cs")
            .Where(f => f.Path != Self && !RealTime.Any(f.Path.StartsWith))
            .SelectMany(f => f.Uses("Thread.Sleep", "Task.Delay")));

    [Fact]
    public void Specs_of_node_actors_are_TestKit_specs()
    {
        var specs = typeof(TidySpecs).Assembly.GetTypes()
            .Where(type => type.Namespace == typeof(NodeSpecs).Namespace || type == typeof(OnNodeActorsSpecs))
            .Where(type => type.GetMethods().Any(method => method.IsDefined(typeof(FactAttribute), inherit: true)))
            .ToList();

        Assert.True(specs.Count > 10, $"only {specs.Count} classes were found");
        Nothing(specs.Where(type => !type.IsSubclassOf(typeof(TestKit))).Select(
            type => $"{type.Name} does not derive from {nameof(NodeSpecs)}"));
    }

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
    public void No_file_has_an_open_TODO() =>
        Nothing(Repository.Files("", ".cs", ".js", ".css", ".conf")
            .Where(f => f.Path != Self)
            .SelectMany(f => f.Says("TODO", "FIXME", "HACK", "NotImplementedException")));

    [Fact]
    public void Every_action_of_a_workflow_is_pinned_by_its_commit()
    {
        var uses = Repository.Files(".github/workflows", ".yml").SelectMany(f => f.Lines)
            .Where(line => line.Contains("uses:", StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(uses);
        Nothing(uses.Where(line => !Pinned().IsMatch(line)));
    }

    [Fact]
    public void Every_setting_has_a_comment_with_its_reason() =>
        Nothing(Settings.OfTheProduct()
            .Where(s => s.Comment.Length == 0)
            .Select(s => $"raft.{s.Path} has no comment above it"));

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

    // The text of a raw string literal with several lines may be a script or a file. Line breaks would change it, so it
    // is not checked.
    private static IEnumerable<(string Text, int Number)> CodeOf(Source file)
    {
        var isRaw = false;
        for (var i = 0; i < file.Lines.Length; i++)
        {
            var text = file.Lines[i];
            var opensOrCloses = text.Split(RawQuotes).Length % 2 == 0;
            if (!isRaw || opensOrCloses)
                yield return (text, i + 1);
            isRaw ^= opensOrCloses;
        }

        Assert.False(isRaw, $"{file.Path} seems to end inside a raw string literal");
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

    [GeneratedRegex("uses: [^@ ]+@[0-9a-f]{40} # v[0-9.]+$")]
    private static partial Regex Pinned();
}
