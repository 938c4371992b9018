using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Specs.Tools.Simulation.Linearizability;

namespace Raft.Specs.Tools.Chaos;

/// <summary>The shared state of the clients: the shared keys, the answers and the history.</summary>
internal sealed class ChaosClientState : IDisposable
{
    /// <summary>The prefix of keys that one client writes once. Each acknowledged one must be on every node.</summary>
    public const string OwnPrefix = "own-";

    /// <summary>The shared keys. The last ones are pairs: see <see cref="ChaosTransactions"/>.</summary>
    public const int SharedKeys = 8, PlainKeys = 6;

    /// <summary>The last known index of each key. Conditional writes use it, so that some of them succeed.</summary>
    public ConcurrentDictionary<string, long> SeenAt { get; } = new();

    /// <summary>Unexpected answers.</summary>
    public ConcurrentQueue<string> Surprises { get; } = new();

    public HistoryLog History { get; } = new();

    public HttpClient Http { get; } = new(new EarlyResets(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        ConnectTimeout = TimeSpan.FromSeconds(1),
    }))
    { Timeout = Timeout.InfiniteTimeSpan };

    public static string SharedKey(int number) =>
        number < PlainKeys ? $"key-{number}" : $"{ChaosTransactions.Prefix}{number}";

    public void Dispose() => Http.Dispose();
}

/// <summary>A client that sends one request after another to random nodes, and records them.</summary>
/// <param name="name">Its name in the history.</param>
/// <param name="desk">The state that it shares with the other clients.</param>
/// <param name="nodes">The addresses of the nodes.</param>
/// <param name="random">The random numbers for its requests and nodes.</param>
internal sealed class ChaosClient(string name, ChaosClientState desk, IReadOnlyList<Uri> nodes, Random random)
{
    private const string NodeTimeout = "?timeout=1500ms";

    // A running node answers in this time. Other requests hang.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(40);

    private int _asked;

    /// <summary>Lets clients send random requests until the writer is stopped.</summary>
    public static Writer Start(IReadOnlyList<ChaosClient> clients, CancellationToken until = default) =>
        new((client, _) => clients[client].AskAny(), clients.Count, until: until);

    /// <summary>Sends a request to a node and records the result.</summary>
    public async Task<Outcome> Ask(Uri node, KeyValueOperation operation)
    {
        var call = desk.History.NowNs;
        var (answered, outcome) = await Send(node, operation);
        desk.History.Add(name, answered, call, outcome);
        return outcome;
    }

    private async Task<Attempt> AskAny()
    {
        await Ask(nodes[random.Next(nodes.Count)], Draw());
        await Task.Delay(random.Next((int)LongestPause.TotalMilliseconds));
        return Attempt.Other;
    }

    private KeyValueOperation Draw()
    {
        var key = ChaosClientState.SharedKey(random.Next(ChaosClientState.SharedKeys));
        var value = $"{name}-{++_asked}";
        return random.Next(100) switch
        {
            < 35 => new KeyValueOperation.Get(key, null),
            < 60 => new KeyValueOperation.Put(key, value),
            < 80 => new KeyValueOperation.CompareAndPut(key, value, desk.SeenAt.GetValueOrDefault(key), null),
            < 88 => new KeyValueOperation.Delete(key),
            _ => new KeyValueOperation.Put($"{ChaosClientState.OwnPrefix}{name}-{_asked:D6}", value),
        };
    }

    private async Task<(KeyValueOperation Answered, Outcome Outcome)> Send(Uri node, KeyValueOperation operation)
    {
        using var request = Request(node, operation);
        using var patience = new CancellationTokenSource(MaxWait);
        try
        {
            using var response = await desk.Http.SendAsync(request, patience.Token);
            return Read(operation, response.StatusCode, await response.Content.ReadAsByteArrayAsync(patience.Token));
        }
        catch (HttpRequestException none) when (none.HttpRequestError == HttpRequestError.ConnectionError)
        {
            return (operation, Outcome.Fail);
        }
        catch (Exception broken) when (broken is HttpRequestException or OperationCanceledException or IOException)
        {
            return (operation, operation is KeyValueOperation.Get ? Outcome.Fail : Outcome.Unknown);
        }
    }

    // Each write has a body, also a delete, whose body is empty. HttpClient repeats a request without a body when a
    // reused connection is broken, although the node may have executed it.
    private static HttpRequestMessage Request(Uri node, KeyValueOperation operation)
    {
        Uri To(string more = "") => new(node, $"/v1/kv/{operation.Key}{NodeTimeout}{more}");
        static string Plain(long number) => number.ToString(CultureInfo.InvariantCulture);
        static ByteArrayContent Body(string text) => new(Encoding.UTF8.GetBytes(text));
        if (IsPair(operation))
            return new(HttpMethod.Post, new Uri(node, $"/v1/txn{NodeTimeout}"))
            {
                Content = new ByteArrayContent(ChaosTransactions.Body(operation)),
            };
        return operation switch
        {
            KeyValueOperation.Put put => new(HttpMethod.Put, To()) { Content = Body(put.Value) },
            KeyValueOperation.CompareAndPut put =>
                new(HttpMethod.Put, To($"&ifIndex={Plain(put.IfIndex)}")) { Content = Body(put.Value) },
            KeyValueOperation.Delete => new(HttpMethod.Delete, To()) { Content = Body("") },
            _ => new(HttpMethod.Get, To()),
        };
    }

    private (KeyValueOperation, Outcome) Read(KeyValueOperation operation, HttpStatusCode status, byte[] body)
    {
        var bodies = ApiJson.Bodies;
        switch (operation, status)
        {
            case (_, HttpStatusCode.OK) when IsPair(operation):
                var (pair, last) = ChaosTransactions.Read(
                    operation, Parse(body, TransactionJson.Bodies.TransactionAnswerBody));
                return Seen(pair, last);
            case (KeyValueOperation.Get get, HttpStatusCode.OK):
                var item = Parse(body, bodies.ItemBody);
                return Seen(get with { Value = item.Value, Index = item.Index }, item.Index);
            case (KeyValueOperation.Get get, HttpStatusCode.NotFound):
                return Seen(get with { Value = null }, 0);
            case (KeyValueOperation.Put put, HttpStatusCode.OK):
                var at = Parse(body, bodies.WrittenBody).Index;
                return Seen(put with { Index = at }, at);
            case (KeyValueOperation.CompareAndPut put, HttpStatusCode.OK):
                var written = Parse(body, bodies.WrittenBody).Index;
                return Seen(put with { Written = true, Index = written }, written);
            case (KeyValueOperation.CompareAndPut put, HttpStatusCode.Conflict):
                var current = Parse(body, bodies.ProblemBody).CurrentIndex;
                return Seen(put with { Written = false, Index = current }, current ?? 0);
            case (KeyValueOperation.Delete delete, HttpStatusCode.OK):
                var deleted = Parse(body, bodies.DeletedBody);
                return Seen(delete with { Existed = deleted.Deleted, Index = deleted.Index }, 0);
            case (_, HttpStatusCode.ServiceUnavailable):
                var isCertain = operation is KeyValueOperation.Get
                    || Parse(body, bodies.ProblemBody).Outcome == "notCommitted";
                return (operation, isCertain ? Outcome.Fail : Outcome.Unknown);
            case (_, HttpStatusCode.InsufficientStorage):       // one disk is full, and another voter is cut off
                return (operation, Outcome.Fail);
            default:
                desk.Surprises.Enqueue($"{operation} was answered {(int)status}: {Encoding.UTF8.GetString(body)}");
                return (operation, operation is KeyValueOperation.Get ? Outcome.Fail : Outcome.Unknown);
        }
    }

    private static bool IsPair(KeyValueOperation operation) =>
        operation.Key.StartsWith(ChaosTransactions.Prefix, StringComparison.Ordinal);

    private (KeyValueOperation, Outcome) Seen(KeyValueOperation answered, long at)
    {
        desk.SeenAt[answered.Key] = at;
        return (answered, Outcome.Ok);
    }

    private static T Parse<T>(byte[] body, JsonTypeInfo<T> type) =>
        JsonSerializer.Deserialize(body, type) ?? throw new JsonException("The body is null.");
}
