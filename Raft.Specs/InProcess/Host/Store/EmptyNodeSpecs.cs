using Grpc.Core;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>A node that has lost its disk does not know whether its cluster has users.</summary>
public sealed class EmptyNodeSpecs
{
    [Theory]
    [InlineData("Authenticate", """{"name":"root","password":"secret"}""", null)]
    [InlineData("AuthStatus", "{}", null)]
    [InlineData("Range", """{"key":"YQ=="}""", "a-token-of-another-node")]
    public async Task A_client_with_a_login_is_sent_to_another_node(string method, string request, string? token)
    {
        await using var node = await FakeNode.Start();
        using var client = new ThreeProtocols(node.Address);
        Assert.NotEqual(StatusCode.Unavailable, (await client.Json(method, request, token)).Status.StatusCode);

        node.Operations.HasLostDisk = true;

        Assert.Equal(StatusCode.Unavailable, (await client.Json(method, request, token)).Status.StatusCode);
    }
}
