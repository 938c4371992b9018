using System.Threading.Channels;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Wanted = Etcdserverpb.Compare.Types;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>The usual client of etcd in .NET, unchanged.</summary>
public sealed class DotnetEtcdSpecs : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private EtcdNode _node = null!;
    private EtcdClient _client = null!;

    public async Task InitializeAsync()
    {
        _node = await EtcdNode.Start();
        _client = new EtcdClient(
            _node.Node.Address.ToString().TrimEnd('/'),
            configureChannelOptions: options => options.Credentials = ChannelCredentials.Insecure);
    }

    public async Task DisposeAsync() => await _node.DisposeAsync();

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task It_writes_reads_and_changes_keys_together()
    {
        await _client.PutAsync("shop/a", "1");
        var changed = await _client.TransactionAsync(new TxnRequest
        {
            Compare =
            {
                new Compare
                {
                    Key = ByteString.CopyFromUtf8("shop/a"),
                    Target = Wanted.CompareTarget.Value,
                    Value = ByteString.CopyFromUtf8("1"),
                },
            },
            Success =
            {
                new RequestOp
                {
                    RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8("shop/b"), Value = ByteString.Empty },
                },
            },
        });

        Assert.True(changed.Succeeded);
        Assert.Equal("1", await _client.GetValAsync("shop/a"));
        Assert.Equal(2, (await _client.GetRangeAsync("shop/")).Count);
        Assert.Equal(2, (await _client.DeleteRangeAsync("shop/")).Deleted);
    }

    [Fact]
    public async Task It_watches_a_prefix()
    {
        var seen = Channel.CreateUnbounded<WatchResponse>();
        await _client.WatchRangeAsync("shop/", (WatchResponse response) => seen.Writer.TryWrite(response));
        using var limit = new CancellationTokenSource(MaxWait);
        Assert.True((await seen.Reader.ReadAsync(limit.Token)).Created);

        await _client.PutAsync("shop/a", "1");

        var changed = await seen.Reader.ReadAsync(limit.Token);
        Assert.Equal("shop/a", Assert.Single(changed.Events).Kv.Key.ToStringUtf8());
    }

    [Fact]
    public async Task It_renews_a_lease()
    {
        var lease = await _client.LeaseGrantAsync(new LeaseGrantRequest { TTL = 60 });
        var renewed = new TaskCompletionSource<LeaseKeepAliveResponse>();
        using var end = new CancellationTokenSource(MaxWait);

        var renewals = _client.LeaseKeepAlive(
            new LeaseKeepAliveRequest { ID = lease.ID }, response => renewed.TrySetResult(response), end.Token);

        Assert.Equal(60, (await renewed.Task.WaitAsync(end.Token)).TTL);
        await end.CancelAsync();
        await renewals.ContinueWith(_ => { }, TaskScheduler.Default);
    }

    [Fact]
    public async Task It_holds_a_lock_and_an_office()
    {
        var (ana, bob) = (await Lease(), await Lease());
        var held = await _client.LockAsync("door", ana);
        var next = _client.LockAsync("door", bob);
        await _client.UnlockAsync(held.Key.ToStringUtf8());
        Assert.NotEqual(held.Key, (await next.WaitAsync(MaxWait)).Key);

        var office = await _client.CampaignAsync("boss", ana, "ana");
        Assert.Equal("ana", (await _client.LeaderAsync("boss")).Kv.Value.ToStringUtf8());
        await _client.CampaignAsync("boss", ana, new string('a', 1_500_000));
        Assert.Equal(1_500_000, (await _client.LeaderAsync("boss")).Kv.Value.Length);
        await _client.ResignAsync(office.Leader);
        await Assert.ThrowsAsync<RpcException>(() => _client.LeaderAsync("boss"));
    }

    [Fact]
    public async Task It_logs_in_with_a_password()
    {
        await _client.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "open sesame" });
        await _client.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await _client.AuthEnableAsync(new AuthEnableRequest());
        await Assert.ThrowsAsync<RpcException>(() => _client.PutAsync("ana", "4"));

        _client.SetCredentials("root", "open sesame");

        await _client.PutAsync("ana", "4");
    }

    private async Task<long> Lease() => (await _client.LeaseGrantAsync(new LeaseGrantRequest { TTL = 60 })).ID;
}
