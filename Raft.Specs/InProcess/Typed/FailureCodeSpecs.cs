using System.Diagnostics.Metrics;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed;

/// <summary>A failure reaches its caller with its kind, in each kind of state machine.</summary>
public sealed class FailureCodeSpecs
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_rejection_and_a_bug_have_their_codes_in_commands_and_in_queries(bool hasTables)
    {
        using var cluster = new RaftTestCluster(
            node => node.Start("doors", () => hasTables ? new OnTables() : (IStateMachine)new InMemory()));
        var leader = cluster.WaitForLeader();
        var client = cluster.Nodes.First(node => node != leader).Group().Client.For<RaftMachine>();

        foreach (var (what, expected) in new[] { ("reject", new("mine")), ("break", FailureDetails.Bug) })
        {
            Assert.Equal(expected, cluster.Wait(client.TrySend(new Act(what))).Outcome.FailureDetails);
            Assert.Equal(expected, cluster.Wait(client.TryRead(new Look(what))).Outcome.FailureDetails);
            Assert.Equal(expected.Code, Thrown(cluster, client.Send(new Act(what))).Code);
            Assert.Equal(expected.Code, Thrown(cluster, client.Read(new Look(what))).Code);
        }

        Assert.Equal("not yours", Thrown(cluster, client.Read(new Look("reject"))).Message);
    }

    [Fact]
    public void A_machine_of_bytes_gives_its_code_too()
    {
        using var cluster = new RaftTestCluster(node => node.Start("doors", () => new OfBytes()), nodes: 1);
        var (client, limit) = (cluster.WaitForLeader().Group().Client, TimeSpan.FromSeconds(5));

        Assert.Equal(new("mine"), cluster.Wait(client.Execute("a"u8.ToArray(), limit)).FailureDetails);
        Assert.Equal(
            new("mine"), cluster.Wait(client.Read("a"u8.ToArray(), ReadConsistency.Stale, limit)).FailureDetails);
    }

    [Fact]
    public void The_failures_of_tables_are_the_library_s_and_an_exceeded_limit_is_logged()
    {
        using var cluster = new RaftTestCluster(node => node.Start("doors", () => new OnTables()), nodes: 1);
        var client = cluster.WaitForLeader().Group().Client.For<OnTables>();
        cluster.Wait(client.Send(new SignUp("1", "ana")));

        var duplicate = Thrown(cluster, client.Send(new SignUp("2", "bob")));

        Assert.Equal((FailureCodes.Duplicate, "users:Email:unique"), (duplicate.Code, duplicate.IndexName));
        Assert.Equal(
            FailureDetails.OfLibrary(FailureCodes.ReusedId),
            Thrown(cluster, client.Send(new SignUp("1", "eve"))).Kind);
        Assert.Equal(FailureDetails.Invalid, Thrown(cluster, client.Send(new SignUp("", "eve"))).Kind);
        Assert.Equal(FailureDetails.TooLarge, Thrown(cluster, client.Send(new Act("10001"))).Kind);
        Assert.Equal(FailureDetails.TooLarge, Thrown(cluster, client.Read(new Look("10001"))).Kind);
        Assert.Equal(2, cluster.Log.Count(line => line.Contains("reads more than 10000 rows")));
    }

    [Fact]
    public void A_metric_shows_how_near_a_handler_comes_to_its_limits()
    {
        var (group, shares) = ($"usage-{Guid.NewGuid():N}", new List<(object?, double)>());
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "raft.handler.usage")
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, share, tags, _) =>
        {
            if (group.Equals(tags[0].Value))
                shares.Add((tags[2].Value, share));
        });
        listener.Start();
        using var cluster = new RaftTestCluster(node => node.Start(group, () => new OnTables()), nodes: 1);
        var client = cluster.WaitForLeader().Group().Client.For<OnTables>();

        cluster.Wait(client.Send(new Act("9000")));
        cluster.Wait(client.Read(new Look("5000")));

        Assert.Equal([("act", 0.9), ("look", 0.5)], shares);
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "mine")]
    public void A_repeated_command_gets_the_code_from_an_image_once_all_nodes_can_read_it(bool keepsKind, string? code)
    {
        var sessions = new Sessions();
        var entry = new LogEntry { Index = 2, Term = 1, Kind = EntryKind.Command, Session = 7 };
        sessions.Open(entry, 7);
        sessions.Store(entry, new CommandAnswer.Failed(2, 1, "no") { FailureDetails = new("mine") }, keepsKind);
        using var writer = new BinaryWriter(new MemoryStream());
        sessions.WriteTo(writer);
        writer.BaseStream.Position = 0;
        using var reader = new BinaryReader(writer.BaseStream);

        var again = Assert.IsType<CommandAnswer.Failed>(Sessions.ReadFrom(reader).Find(entry));

        Assert.Equal(("no", code), (again.Reason, again.FailureDetails?.Code));
    }

    private static CommandFailedException Thrown(RaftTestCluster cluster, Task request) =>
        Assert.Throws<CommandFailedException>(() => cluster.Wait(request));

    private static int Run(string what) => what switch
    {
        "reject" => throw new CommandFailedException("not yours") { Code = "mine" },
        "break" => throw new FormatException("4111"),
        _ => int.TryParse(what, out var rows) ? rows : 0,
    };

    [RaftType("act")]
    private sealed record Act(string What) : IRaftCommand<int>;

    [RaftType("sign-up")]
    private sealed record SignUp([RaftOnce] string Id, string Name) : IRaftCommand;

    [RaftType("look")]
    private sealed record Look(string What) : IRaftQuery<int>;

    private sealed record User([RaftIndex(Unique = true)] string Email);

    private sealed class OnTables : RaftTableMachine
    {
        public OnTables()
        {
            var users = Table<string, User>("users");
            Command((SignUp order) => users.Set(order.Name, new("ana@example.org")));
            Command((Act act) => Search(act.What));
            Query((Look look) => Search(look.What));

            int Search(string what) => Enumerable.Range(0, Run(what)).Count(key => users.ContainsKey($"{key}"));
        }
    }

    private sealed class InMemory : RaftMachine<int>
    {
        public InMemory()
            : base(0)
        {
            Command((Act act) => Run(act.What));
            Query((Look look) => Run(look.What));
        }
    }

    private sealed class OfBytes : IStateMachine, IMachineImage
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => Query(command);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => new byte[Run("reject")];

        public IMachineImage Capture() => this;

        public void Restore(Stream image) => image.ReadByte();

        public void WriteTo(Stream target) => target.WriteByte(0);
    }
}
