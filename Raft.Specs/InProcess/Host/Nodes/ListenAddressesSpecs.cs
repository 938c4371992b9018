using System.Net.Sockets;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Host.Nodes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Nodes;

/// <summary>Where a node listens, beside the address that it advertises.</summary>
public sealed class ListenAddressesSpecs
{
    [Theory]
    [InlineData("localhost", "", "127.0.0.1:9001")]
    [InlineData("192.0.2.1", "", "192.0.2.1:9001")]
    [InlineData("192.0.2.1", "raft.host.peers { host = \"::1\", port = 7 }", "[::1]:7")]
    [InlineData("db", "raft.host.peers.host = \"*\", akka.remote.dot-netty.tcp.hostname = 10.0.0.1", "10.0.0.1:9001")]
    public void It_is_the_advertised_address_unless_a_setting_has_another(string host, string settings, string bound) =>
        Assert.Equal(bound, ListenAddresses.Bound(Resolve(Settings(host, settings), isOpen: false)));

    [Theory]
    [InlineData("192.0.2.1", false, "::")]
    [InlineData("192.0.2.1", true, "0.0.0.0")]
    [InlineData("[fd00::1]", true, "::")]
    public void Without_protection_all_addresses_include_IPv6_only_if_needed(string host, bool isOpen, string bound)
    {
        var resolved = Resolve(Settings(host, "raft.host { peers.host = \"*\", http.host = \"*\" }"), isOpen);

        bound = Socket.OSSupportsIPv6 ? bound : "0.0.0.0";
        Assert.Equal((bound, bound), (resolved.Listening.Host, $"{resolved.Http.Address}"));
    }

    [Theory]
    [InlineData("raft.host.peers.host")]
    [InlineData("raft.host.http.host")]
    public void All_addresses_need_protection(string key)
    {
        var config = Settings("127.0.0.1", $"{key} = \"*\"");

        var refusal = Assert.Throws<RaftConfigException>(() => NodeSecurity.Create(config).RefuseIfOpen(
            config, HostSettings.Create(config, null), Actors.RaftSettings.Create(config.GetConfig("raft")), null));

        Assert.Equal(key, refusal.Key);
    }

    [Fact]
    public void Behind_NAT_the_error_names_the_setting()
    {
        var config = Settings("192.0.2.1", $"raft.host.http.port = {FreePort.Next()}");

        var refusal = Assert.Throws<RaftConfigException>(
            () => new ListenAddresses(config).Check(Resolve(config, isOpen: false)));

        Assert.EndsWith("set raft.host.peers.host = \"*\"", refusal.Problem, StringComparison.Ordinal);
    }

    private static Config Settings(string host, string more) => ConfigurationFactory
        .ParseString($"raft {{ node = a, members.a = \"{host}:9001\" }}\n{more}").WithFallback(NodePlan.Reference());

    private static HostSettings Resolve(Config config, bool isOpen) =>
        new ListenAddresses(config).Resolve(HostSettings.Create(config, null), isOpen);
}
