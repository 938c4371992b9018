using System.Buffers.Text;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Values.Storable;

/// <summary>Page tokens are encrypted with a key of their group.</summary>
public sealed class SealedTokenSpecs
{
    private const string Secret = "aaaaaaaaaaaa";

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_token_hides_its_key_and_fits_each_node_of_only_its_group(bool hasTables, bool inBackground)
    {
        IStateMachine Create() => hasTables ? new OnTables(inBackground) : new InMemory(inBackground);
        using var cluster = new RaftTestCluster(node =>
        {
            node.Start("one", Create);
            node.Start("other", Create);
        });
        foreach (var group in (string[])["one", "other"])
        {
            cluster.Wait(Client(cluster.WaitForLeader(group), group).Send(new Add($"{Secret}1")));
            cluster.Wait(Client(cluster.WaitForLeader(group), group).Send(new Add($"{Secret}2")));
        }

        var token = cluster.Wait(Client(cluster.Nodes[0], "one").Read(new List(null))).Next!;
        foreach (var node in cluster.Nodes)
            cluster.Restart(node);
        cluster.WaitForLeader("one");

        // The secret is a run of one byte in each encoding of a key.
        Assert.DoesNotContain(Base64Url.DecodeFromChars(token).Chunk(4), run => run.Distinct().Count() == 1);
        Assert.All(cluster.Nodes, node =>
            Assert.Equal([$"{Secret}2"], cluster.Wait(Client(node, "one").Read(new List(token))).Items));
        Assert.Equal($"{Secret}2", cluster.Wait(Client(cluster.Nodes[1], "one").Send(new Continue(token))));
        Assert.True(cluster.Wait(Client(cluster.Nodes[0], "other").TryRead(new List(token))).HasInvalidPageToken);
    }

    [Fact]
    public void Only_a_command_reads_a_token_from_before_the_key_and_nobody_one_that_is_changed()
    {
        var (key, plain) = (new TokenKey(1, 2), TokenKey.Seal([7, 0x80, 0]));
        using (key.Use(readsPlain: true))
            Assert.Equal([7, 0x80, 0], TokenKey.Open(plain));
        using var scope = key.Use();
        var token = TokenKey.Seal([7, 0x80, 0]);

        Assert.Equal([7, 0x80, 0], TokenKey.Open(token));
        Assert.Null(TokenKey.Open(plain));
        for (var at = 0; at < token.Length; at++)
            Assert.Null(TokenKey.Open($"{token[..at]}{(token[at] == 'A' ? 'B' : 'A')}{token[(at + 1)..]}"));
    }

    [Fact]
    public void A_log_gets_its_key_once_all_nodes_can_store_it_and_then_keeps_it()
    {
        var (members, key) = (ClusterConfiguration.Of(new Member(new("a"), "a:1")), new TokenKey(1, 2));
        var raised = members.At(new(0, FeatureLevel.SafeDefaults)).OrWith(key);

        Assert.Equal(default, members.At(new(0, FeatureLevel.OldestLibrary)).OrWith(key).TokenKey);
        Assert.Equal(key, members.After(raised).In(7).OrWith(new(3, 4)).TokenKey);
    }

    private static IRaftClient<RaftMachine> Client(TestNode node, string group) =>
        node.Group(group).Client.For<RaftMachine>();

    [RaftType("add")]
    private sealed record Add(string Key) : IRaftCommand;

    [RaftType("continue")]
    private sealed record Continue(string Next) : IRaftCommand<string>;

    [RaftType("list")]
    private sealed record List(string? Next) : IRaftQuery<RaftPage<string>>;

    private sealed class OnTables : RaftTableMachine
    {
        public OnTables(bool inBackground)
        {
            var rows = Table<string, int>("rows");
            Command((Add add) => rows.Set(add.Key, 1));
            Command((Continue after) => rows.Seek().Page(1, after.Next).Items[0].Key);
            Query((List list) => rows.Seek().Page(1, list.Next).Select(item => item.Key), inBackground);
        }
    }

    private sealed class InMemory : RaftMachine<RaftSet<string>>
    {
        public InMemory(bool inBackground)
            : base([])
        {
            Command((Add add) => { State = State.Add(add.Key); });
            Command((Continue after) => State.Seek().Page(1, after.Next).Items[0]);
            Query((List list) => State.Seek().Page(1, list.Next), inBackground);
        }
    }
}
