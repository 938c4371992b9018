using Akka.Actor;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Host.Live;
using Raft.Host.Nodes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Nodes;

/// <summary>The addresses that a node with one seed address stores and sends to the others.</summary>
public sealed class MemberFileSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("members");

    private string File => Path.Combine(_folder, "members");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_file_has_the_addresses_of_the_other_members_now()
    {
        var peers = new MemberFile(File, new NodeId("n1"), new NoPeers());

        peers.UpdateMembers(Members("n1 10.0.0.1:9001", "n2 10.0.0.2:9001", "n3 10.0.0.3:9001"));
        Assert.Equal(["10.0.0.2:9001", "10.0.0.3:9001"], MemberFile.Read(File));

        peers.UpdateMembers(Members("n1 10.0.0.1:9001", "n3 10.0.0.7:9001"));
        Assert.Equal(["10.0.0.7:9001"], MemberFile.Read(File));
    }

    [Fact]
    public void No_flipped_bit_makes_another_address()
    {
        new MemberFile(File, new NodeId("n1"), new NoPeers())
            .UpdateMembers(Members("n1 10.0.0.1:9001", "n2 10.0.0.2:9001", "n3 10.0.0.3:9001"));
        var sound = System.IO.File.ReadAllBytes(File);
        for (var bit = 0; bit < sound.Length * 8; bit++)
        {
            byte[] damaged = [.. sound];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            System.IO.File.WriteAllBytes(File, damaged);

            Assert.Empty(MemberFile.Read(File).Except(["10.0.0.2:9001", "10.0.0.3:9001"]));
        }
    }

    [Fact]
    public void A_node_without_a_group_keeps_its_known_addresses()
    {
        System.IO.File.WriteAllText(File, "10.0.0.2:9001\n");

        new MemberFile(File, new NodeId("n1"), new NoPeers()).UpdateMembers(ClusterConfiguration.Empty);

        Assert.Equal(["10.0.0.2:9001"], MemberFile.Read(File));
    }

    [Fact]
    public void Invalid_addresses_in_the_file_are_ignored()
    {
        Assert.Empty(MemberFile.Read(File));

        System.IO.File.WriteAllText(File, "10.0.0.2:9001\n\0\0\0\n10.0.0.3\n");

        Assert.Equal(["10.0.0.2:9001"], MemberFile.Read(File));
    }

    [Fact]
    public void A_node_asks_its_seed_node_and_its_known_members_for_the_cluster_and_sends_its_HTTP_address()
    {
        var config = Path.Combine(Repository.Root, "hocon", "cluster-2.conf");
        var plan = NodePlan.MakeOffline([config], [], _folder);
        using var data = DataFolder.Open(Path.Combine(_folder, "node-2"));
        System.IO.File.WriteAllText(data.Members, "127.0.0.1:9001\n10.0.0.3:9003\n");

        var cluster = plan.SystemConfig(data).GetConfig("akka.cluster");

        Assert.Equal(
            ["akka.tcp://raft@127.0.0.1:9001", "akka.tcp://raft@10.0.0.3:9003"], cluster.GetStringList("seed-nodes"));
        Assert.Equal(["raft", "node-2=http://127.0.0.1:8002"], cluster.GetStringList("roles"));
    }

    [Theory]
    [InlineData("node-2=http://10.0.0.2:8002", "node-2", "http://10.0.0.2:8002")]
    [InlineData("node-2=https://there/x?y", "node-2", "https://there")]
    [InlineData("node-2=http://a;script-src@10.0.0.2:8002/", "node-2", "http://10.0.0.2:8002")]
    [InlineData("node-2=http://a;script-src:8002/", null, null)]
    [InlineData("raft", null, null)]
    [InlineData("node-2=javascript:alert(1)", null, null)]
    public void The_page_gets_the_address_of_a_node_from_its_role(string role, string? name, string? address)
    {
        var member = KnownNodes.Read(["zone-a", role]);

        Assert.Equal((name, address), (member?.Name, member?.Address));
    }

    private static ClusterConfiguration Members(params string[] members) => ClusterConfiguration.Of(
        members.Select(member => member.Split(' ')).Select(parts => new Member(new NodeId(parts[0]), parts[1])));

    private sealed class NoPeers : IPeers
    {
        public void UpdateMembers(ClusterConfiguration configuration)
        {
        }

        public void Send(NodeId to, object message, IActorRef sender)
        {
        }

        public NodeId? At(Address address) => null;
    }
}
