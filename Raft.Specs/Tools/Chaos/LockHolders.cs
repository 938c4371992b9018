using System.Text;
using System.Text.Json;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// Clients that take one lock by turns: a key that ends. A client has it until the key ends, which is never before its
/// time, counted from when the client asked. In this time no other client may get it.
/// </summary>
internal sealed class LockHolders(ChaosClientState desk, IReadOnlyList<Uri> nodes, int seed)
{
    private const int Count = 3;
    private const int MostRenewals = 4;

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly List<Grant> _grants = [];

    /// <summary>How often a client got the lock, or kept it for longer.</summary>
    public int Grants => _grants.Count;

    /// <summary>Runs until it is cancelled.</summary>
    public Task Work(CancellationToken stop) =>
        Task.WhenAll(Enumerable.Range(1, Count).Select(number => Hold(number, stop)));

    /// <summary>The grants that broke another one.</summary>
    public IEnumerable<string> Check()
    {
        foreach (var taken in _grants.Where(grant => grant.IsNew))
        {
            // The other grant was there before this client asked, and lasted longer than until its answer.
            var held = _grants.Find(other => other.Owner != taken.Owner && other.Answered < taken.Asked
                && taken.Answered < other.Asked + TimeToLive);
            if (held is not null)
                yield return $"{taken.Owner} got the lock that {held.Owner} had: {taken} and {held}";
        }
    }

    private async Task Hold(int number, CancellationToken stop)
    {
        var random = new Random(seed + number);
        for (var turn = 1; !stop.IsCancellationRequested; turn++)
        {
            var owner = $"holder-{number}-{turn}";
            var renewals = random.Next(MostRenewals);
            var isHeld = await Ask(owner, isNew: true, random, stop);
            while (isHeld && renewals-- > 0)
            {
                await Wait(TimeToLive / 3, stop);
                isHeld = await Ask(owner, isNew: false, random, stop);
            }

            await Wait(TimeToLive / 10, stop);
        }
    }

    private async Task<bool> Ask(string owner, bool isNew, Random random, CancellationToken stop)
    {
        var condition = isNew ? """{"key":"lock","exists":false}""" : $$"""{"key":"lock","value":"{{owner}}"}""";
        var body = $$"""
            {"if":[{{condition}}],"then":[{"put":"lock","value":"{{owner}}","ttl":"{{TimeToLive.TotalSeconds}}s"}]}
            """;
        var asked = desk.History.NowNs;
        try
        {
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
            patience.CancelAfter(TimeToLive);
            using var content = new ByteArrayContent(Encoding.UTF8.GetBytes(body));
            using var answer = await desk.Http.PostAsync(
                new Uri(nodes[random.Next(nodes.Count)], "/v1/txn?timeout=1500ms"), content, patience.Token);
            using var json = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync(patience.Token));
            if (!answer.IsSuccessStatusCode || !json.RootElement.GetProperty("succeeded").GetBoolean())
                return false;
        }
        catch (Exception broken)
            when (broken is HttpRequestException or OperationCanceledException or IOException or JsonException)
        {
            return false;
        }

        lock (_gate)
        {
            _grants.Add(new Grant(
                owner, isNew, TimeSpan.FromTicks(asked / TimeSpan.NanosecondsPerTick),
                TimeSpan.FromTicks(desk.History.NowNs / TimeSpan.NanosecondsPerTick)));
        }

        return true;
    }

    private static async Task Wait(TimeSpan time, CancellationToken stop)
    {
        try
        {
            await Task.Delay(time, stop);
        }
        catch (OperationCanceledException)
        {
        }
    }

    private sealed record Grant(string Owner, bool IsNew, TimeSpan Asked, TimeSpan Answered);
}
