using Google.Protobuf;
using Grpc.Net.Client;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.Tools.Measure;

/// <summary>A client of etcd's API that lists and compacts, as Kubernetes does.</summary>
internal sealed class Pages(Uri node) : IDisposable
{
    private readonly GrpcChannel _channel = Channel(node);

    private KV.KVClient Store => new(_channel);

    /// <summary>A connection without a limit for answers.</summary>
    public static GrpcChannel Channel(Uri node) => GrpcChannel.ForAddress(node, new GrpcChannelOptions
    {
        HttpHandler = new SocketsHttpHandler { UseProxy = false },
        DisposeHttpClient = true,
        MaxReceiveMessageSize = null,
    });

    /// <summary>The first key after all keys with a prefix.</summary>
    public static ByteString EndOf(string prefix) => ByteString.CopyFromUtf8(prefix[..^1] + (char)(prefix[^1] + 1));

    /// <summary>Reads all keys with a prefix and their values, page after page at one revision.</summary>
    public async Task<int> Count(string prefix, int limit)
    {
        var request = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8(prefix),
            RangeEnd = EndOf(prefix),
            Limit = limit,
        };
        for (var count = 0; ;)
        {
            var page = await Store.RangeAsync(request);
            count += page.Kvs.Count;
            if (!page.More)
                return count;
            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
            if (request.Revision == 0)
                request.Revision = page.Header.Revision;
        }
    }

    /// <summary>Writes a key, and returns its revision.</summary>
    public async Task<long> Touch() =>
        (await Store.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("touched") })).Header.Revision;

    /// <summary>Drops all changes before the present revision.</summary>
    public async Task Compact() => await Store.CompactAsync(new CompactionRequest { Revision = await Touch() });

    public void Dispose() => _channel.Dispose();
}
