using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.Typed.Values.Storable;
using Raft.Specs.Pure.Typed;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>What a TypedMachine finds out about types that a RaftMachine would refuse.</summary>
public sealed partial class MutableStateSpecs
{
    private enum Plain { Old, [Since(2)] New }

    [JsonConverter(typeof(JsonStringEnumConverter))]
    private enum Marked { Old, [Since(2)] New }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_missing_init_property_has_its_initial_value(bool isGenerated) => Assert.Equal(
        new Repeated(12),
        JsonFormat.Of(isGenerated ? RepeatedJson.Default.Options : null)
            .Read("", """{"Amount":12}"""u8.ToArray(), typeof(Repeated)).Value);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Since_counts_with_each_converter_of_an_enum_and_in_a_base_record(bool isClosed)
    {
        var names = new JsonSerializerOptions { Converters = { new JsonStringEnumConverter() } };
        object[] old = [Plain.Old, Marked.Old, new Choice(Plain.Old), new Derived(1)];
        object[] later = [Plain.New, Marked.New, new Choice(Plain.New), new Derived(1) { Tenant = "other" }];

        foreach (var json in new[] { null, names })
        {
            var bytes = isClosed ? TypedBytes.ForStorable(json) : TypedBytes.ForJson(json);
            Assert.All(old, value => Assert.Equal((2, 0), Versions(value)));
            Assert.All(later, value => Assert.Equal((2, 1002), Versions(value)));

            (int, int) Versions(object value) => (bytes.Format!.Check(value.GetType()),
                TypedBytes.LevelIn(bytes.TryWrite(value, value.GetType(), true, out _)!.Value));
        }
    }

    [Fact]
    public void A_snapshot_that_would_lose_something_is_refused()
    {
        var (entity, shared) = (new Entity(1) { Secret = 12 }, new Account());
        var preserve = new JsonSerializerOptions { ReferenceHandler = ReferenceHandler.Preserve };

        Refused("another comparer", new Holder<Dictionary<string, int>>(
            new(StringComparer.OrdinalIgnoreCase), copy: all => new(all)));
        Refused("Secret is not stored", new Holder<Entity>(entity));
        Refused("Secret is not stored", new Holder<HashSet<Entity>>([entity]));
        Refused("Secret is not stored", new Holder<Dictionary<Entity, int>>(new() { [entity] = 1 }));
        Refused("has only its items", new Holder<Tagged>(new() { Tag = 1 }));
        Refused("two objects", new Holder<Dictionary<int, Account>>(new() { [1] = shared, [2] = shared }, preserve));

        static void Refused(string problem, IStateMachine machine) => Assert.Contains(
            problem, Assert.Throws<UnrestorableStateException>(() => machine.Capture().WriteTo(Stream.Null)).Message);
    }

    [Fact]
    public void A_large_state_is_streamed_in_the_bytes_of_a_small_one()
    {
        var state = Enumerable.Range(0, 30_000).ToDictionary(key => $"{key}", key => new List<string> { new('x', 99) });
        IMemoryMachine machine = new Holder<Dictionary<string, List<string>>>(state);
        using var image = new MemoryStream();

        machine.Capture().WriteTo(image);
        machine.Restore(new MemoryStream(image.ToArray()));

        Assert.True(machine.Bytes.WriteJson(state, state.GetType(), Purpose.Other).Span.SequenceEqual(image.ToArray()));
        Assert.Null(ValueComparer.OfAllFields(state, machine.State));
    }

    [Theory]
    [InlineData(typeof(PriorityQueue<string, long>))]
    [InlineData(typeof(bool[,]))]
    [InlineData(typeof(ReadOnlyCollection<int>))]
    [InlineData(typeof(Unmatched))]
    [InlineData(typeof(Private))]
    [InlineData(typeof(Extended))]
    [InlineData(typeof(ImmutableHashSet<string>))]
    public void A_doubtful_type_has_a_warning(Type type) => Assert.NotEmpty(JsonFormat.Of(null).RisksOf(type));

    [Fact]
    public void Usual_types_have_none() => Assert.Empty(JsonFormat.Of(null).RisksOf(
        typeof(RandomValues.Everything), typeof(Dictionary<string, Account[]>), typeof(KeyValuePair<int, byte[]>)));

    [Fact]
    public void The_node_warns_of_a_limit_without_effect_and_a_lost_command()
    {
        using var cluster = DiaryCluster.Of(() => new Holder<int>(0), hocon: "raft.max-state-size = 1MiB");

        cluster.Snapshot(cluster.WaitForLeader());
        cluster.Follower().Group().Node.Tell(new Diary.Write(null!), ActorRefs.NoSender);
        cluster.Pass(1);

        Assert.Contains(cluster.Log, line => line.Contains("raft.max-state-size has no effect"));
        Assert.Contains(cluster.Log, line => line.Contains("without a sender") && line.Contains("Write.Text is null"));
    }

    [Fact]
    public void The_mailbox_of_a_slow_subscriber_has_a_limit()
    {
        using var cluster = DiaryCluster.Of(() => new Diary());
        var subscriber = cluster.Nodes[0].System.ActorOf(Akka.TestKit.TestActors.BlackHoleActor.Props);
        cluster.Pass(0);
        var (backlog, sent) = (new SubscriberBacklog(subscriber), 0);

        for (; sent < 100 && backlog.Admits(1 << 20); sent++)
            subscriber.Tell("a change");

        Assert.Equal((64, false), (sent, backlog.EndsGap()));
        cluster.Pass(0);
        Assert.True(backlog.EndsGap() && backlog.Admits(1));
    }

    private sealed class Holder<T>(T initial, JsonSerializerOptions? json = null, Func<T, T>? copy = null)
        : TypedMachine<Diary.Write, int, int, T>(json)
        where T : notnull
    {
        private T _state = initial;

        protected override int Apply(CommandContext context, Diary.Write command) => 0;

        protected override int Query(int query) => 0;

        protected override T Capture() => copy is null ? _state : copy(_state);

        protected override void Restore(T state) => _state = state;

        protected override Holder<T> CreateEmpty() => new(_state, null, copy);
    }

    private sealed record Repeated(long Amount) { [Since(2)] public long Times { get; init; } = 1; }
    private sealed record Choice([property: JsonConverter(typeof(JsonStringEnumConverter))] Plain? Value);
    private abstract record Base([Since(2)] string Tenant = "main");
    private sealed record Derived(int Seat) : Base;
    private sealed class Account { public long Paid { get; set; } }
    private sealed class Tagged : List<int> { [JsonInclude] internal int Tag { get; set; } }
    private sealed class Unmatched(int seats) { public int Free { get; set; } = seats; }
    private sealed class Private { private Private() { } }
    private sealed class Extended { [JsonExtensionData] public Dictionary<string, JsonElement>? More { get; set; } }

    private sealed record Entity(int Id)
    {
        internal int Secret { get; init; }

        public bool Equals(Entity? other) => Id == other?.Id;

        public override int GetHashCode() => Id;
    }

    [JsonSerializable(typeof(Repeated))]
    private sealed partial class RepeatedJson : JsonSerializerContext;
}
