using Raft.Specs.Tools.Chaos;

namespace Raft.Specs.OfTools.Chaos;

public sealed class ConnectionOwnerSpecs
{
    /// <summary>With the wrong process, the relay would not know the connection, and no cut would stop it.</summary>
    [Fact]
    public void Two_connections_from_the_same_port_have_different_owners()
    {
        string[] sockets =
        [
            "   0: 0100007F:8A2C 0100007F:1F41 01 00000000:00000000 00:00000000 00000000     0        0 111 1",
            "   1: 0100007F:8A2C 0100007F:2EE0 01 00000000:00000000 00:00000000 00000000     0        0 222 1",
            "   2: 0100007F:2EE0 0100007F:8A2C 01 00000000:00000000 00:00000000 00000000     0        0 333 1",
        ];

        Assert.Equal("222", ConnectionOwner.Inode(sockets, from: 0x8A2C, to: 12_000));
    }
}
