using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>A value that equals its default is not stored, so an edit of that default would change old data.</summary>
public sealed class EditedDefaultSpecs
{
    private interface ISale
    {
        int Vat { get; }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_node_does_not_start_until_the_rollback(bool hasSnapshot)
    {
        Func<IStateMachine> release = () => new Till<First>(() => new());
        using var cluster = new RaftTestCluster(node => node.Start("till", release), nodes: 1);
        var node = cluster.WaitForLeader();
        Assert.True(cluster.Wait(ClientOf(node).Execute(new Go(), Patience)).IsCommitted);
        if (hasSnapshot)
            cluster.Snapshot(node);
        cluster.Advance(TimeSpan.FromSeconds(5));

        Deploy(() => new Till<Edited>(() => new()));
        Assert.Contains("Vat was 19, and is now 21", node.Group().Stopped.Exception?.ToString());

        Deploy(() => new Till<Extended>(() => new()));
        Assert.Equal(19, cluster.Wait(ClientOf(node).Read(new Go(), default, Patience)).Value);

        void Deploy(Func<IStateMachine> next)
        {
            release = next;
            cluster.Crash(node);
            cluster.Restart(node);
            cluster.Advance(TimeSpan.FromSeconds(5));
        }
    }

    [Fact]
    public async Task A_restored_backup_has_the_defaults_of_the_release_that_took_it()
    {
        using var folder = TempFolder.Create("mutable-defaults");
        using var file = new MemoryStream();
        using (var cluster = new RaftTestCluster(node => node.Start("till", () => new Till<First>(() => new())), 1))
        {
            var node = cluster.WaitForLeader();
            cluster.Wait(ClientOf(node).Execute(new Go(), Patience));
            using var taken = cluster.Wait(node.Group().Client.Backup(Patience));
            await taken.WriteTo(file);
        }

        using var backup = Backup.Open(new MemoryStream(file.ToArray()));
        await RaftOffline.Open(
            "till", new RaftGroupOptions { Node = "a", DataFolder = folder },
            node => node.Restore(backup, [new Member(new("a"), "127.0.0.1:1")]));

        var wrong = await Assert.ThrowsAsync<RaftReplayException>(
            () => RaftReplay.Verify(folder, "till", () => new Till<Edited>(() => new())));

        Assert.Contains("Vat was 19, and is now 21", wrong.Message);
    }

    [Fact]
    public void A_default_can_be_a_record_or_a_collection()
    {
        Assert.Contains("Rate was", EditsOf<Rated, OtherRate>());
        Assert.Contains("Tags was", EditsOf<Rated, OtherTags>());
        Assert.Contains("Rate was null", EditsOf<Unrated, Rated>());
        Assert.Contains("is now null", EditsOf<Rated, Unrated>());
    }

    [Fact]
    public void A_new_member_in_the_type_of_a_default_is_no_edit()
    {
        Assert.Null(EditsOf<Rated, WiderRate>());
        Assert.Null(EditsOf<WiderRate, Rated>());
    }

    [Fact]
    public void Nor_is_other_JSON_for_the_same_value() =>
        Assert.Null(EditsOf<First, First>(new() { Converters = { new Salted() } }));

    private static string? EditsOf<TBefore, TAfter>(JsonSerializerOptions? json = null)
    {
        return TypesOf<TAfter>().ChangesSince(TypesOf<TBefore>().DescribeTypes()!)?.Edits;

        SinceDefaults TypesOf<T>() => SinceDefaults.Of(TypedBytes.ForJson(json), typeof(T), typeof(Go))!;
    }

    private static TimeSpan Patience => TimeSpan.FromSeconds(10);

    private static TypedClient<Go, Go, long> ClientOf(TestNode node) => new(node.Group());

    private sealed record First([Since(2)] int Vat = 19) : ISale;

    private sealed record Edited([Since(2)] int Vat = 21) : ISale;

    private sealed record Extended([Since(2)] int Vat = 19, [Since(3)] string? Note = null) : ISale;

    private sealed record Rate(int Percent);

    private sealed record NamedRate(int Percent, string Name = "usual");

    private sealed record Rated
    {
        [Since(2)]
        public Rate Rate { get; init; } = new(19);

        [Since(2)]
        public List<string> Tags { get; init; } = ["new"];
    }

    private sealed record Unrated([Since(2)] Rate? Rate = null);

    private sealed record OtherRate
    {
        [Since(2)]
        public Rate Rate { get; init; } = new(21);
    }

    private sealed record OtherTags
    {
        [Since(2)]
        public List<string> Tags { get; init; } = [];
    }

    private sealed record WiderRate
    {
        [Since(2)]
        public NamedRate Rate { get; init; } = new(19);
    }

    /// <summary>Writes other JSON each time, as an encryption does.</summary>
    private sealed class Salted : JsonConverter<int>
    {
        private int _salt;

        public override int Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            (int)(reader.GetInt64() % 1000);

        public override void Write(Utf8JsonWriter writer, int value, JsonSerializerOptions options) =>
            writer.WriteNumberValue((++_salt * 1000L) + value);
    }

    private sealed class Till<TSale>(Func<TSale> create) : TypedMachine<Go, Go, long, Dictionary<int, TSale>>
        where TSale : ISale
    {
        private Dictionary<int, TSale> _sales = [];

        protected override long Apply(CommandContext context, Go command)
        {
            _sales[_sales.Count] = create();
            return _sales.Count;
        }

        protected override long Query(Go query) => _sales.Values.Sum(sale => sale.Vat);

        protected override Dictionary<int, TSale> Capture() => new(_sales);

        protected override void Restore(Dictionary<int, TSale> state) => _sales = state;

        protected override Till<TSale> CreateEmpty() => new(create);
    }
}
