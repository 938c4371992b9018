using System.Net;
using System.Net.Sockets;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;

namespace Raft.Specs.InProcess.Runtime.Remoting;

/// <summary>Names of peers, with name servers that are slow, fail or change their mind.</summary>
public sealed class HostLookupSpecs
{
    private static readonly IPAddress[] Old = [IPAddress.Parse("10.0.0.1")], New = [IPAddress.Parse("fd00::2")];
    private static readonly CancellationToken Over = new(canceled: true);

    private readonly HostLookup _names;
    private Task<IPAddress[]> _response = Task.FromResult(Old);
    private int _lookups;

    public HostLookupSpecs() => _names = new HostLookup(_ =>
    {
        _lookups++;
        return _response;
    });

    [Fact]
    public async Task A_lookup_that_outlasts_one_attempt_serves_the_next()
    {
        var slow = new TaskCompletionSource<IPAddress[]>();
        _response = slow.Task;
        var failure = await Assert.ThrowsAsync<ConnectException>(() => _names.Find("db", Over));

        var next = _names.Find("db", default);
        slow.SetResult(New);

        Assert.Equal(New, await next);
        Assert.Equal((ConnectCause.Dns, 1), (failure.Cause, _lookups));
    }

    [Fact]
    public async Task The_latest_address_serves_while_the_name_servers_fail_or_are_silent()
    {
        Assert.Equal(Old, await _names.Find("db", default));
        _response = Task.FromResult(New);
        Assert.Equal(New, await _names.Find("db", default));

        _response = Task.FromException<IPAddress[]>(new SocketException((int)SocketError.TryAgain));
        Assert.Equal(New, await _names.Find("db", default));
        _response = new TaskCompletionSource<IPAddress[]>().Task;
        Assert.Equal(New, await _names.Find("DB", default));
    }

    [Fact]
    public async Task A_name_that_is_gone_loses_its_address()
    {
        await _names.Find("db", default);
        _response = Task.FromException<IPAddress[]>(new SocketException((int)SocketError.HostNotFound));

        await Assert.ThrowsAsync<ConnectException>(() => _names.Find("db", default));
    }

    [Fact]
    public async Task Open_lookups_have_a_limit()
    {
        _response = new TaskCompletionSource<IPAddress[]>().Task;

        for (var i = 0; i <= HostLookup.MostNames; i++)
            await Assert.ThrowsAsync<ConnectException>(() => _names.Find($"db{i}", Over));

        Assert.Equal(HostLookup.MostNames, _lookups);
    }

    [Theory]
    [InlineData("DB-1.Example.", "db-1.example.", "db-1.example")]
    [InlineData("[FD00:0::1]", "[fd00::1]", "fd00:0::1")]
    [InlineData("Bücher.test", "bücher.test", "xn--bcher-kva.test")]
    public void Each_use_of_a_host_has_its_spelling(string host, string inAkka, string inCertificate) =>
        Assert.Equal((inAkka, inCertificate), (HostNames.InAkka(host), HostNames.InCertificate(host)));

    [Theory]
    [InlineData("Bücher.lan:9001", "xn--bcher-kva.lan:9001")]
    [InlineData("DB-1:9001", "DB-1:9001")]
    public void A_new_member_gets_the_spelling_of_raft_init(string typed, string stored) =>
        Assert.Equal(stored, HostNames.WithPortInAscii(typed));
}
