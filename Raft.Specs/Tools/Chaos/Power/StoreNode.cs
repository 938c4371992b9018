using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Course;
using Raft.Host.Nodes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>What <c>raft node</c> runs, with its HTTP API.</summary>
internal sealed class StoreNode : PoweredNode
{
    private readonly CancellationTokenSource _stop = new();
    private readonly HttpClient _http;
    private readonly Task _running;

    public StoreNode(NodePlace place)
    {
        var port = FreePort.Next();
        Url = $"http://127.0.0.1:{port}";
        _http = new HttpClient(new EarlyResets(new())) { BaseAddress = new Uri(Url), Timeout = 2 * Patience };
        _running = Task.Run(async () =>
        {
            try
            {
                var plan = NodePlan.Make(
                    [ConfigOf(place)], [$"raft.host.http.port={port}"], place.Data, CourseSettings.Create);
                using var output = new LineWriter(Lines);
                await NodeProcess.Run(plan, new NodeLog(output, plan.Host.Log, place.Name), Lines.Enqueue, _stop.Token);
            }
            catch (UsageException refused)
            {
                Lines.Enqueue(refused.Message);
            }
        });
    }

    public string Url { get; }

    public override bool HasStopped => _running.IsCompleted;

    /// <summary>Writes the configuration of a node beside the recorded disks. Returns its path.</summary>
    public static string ConfigOf(NodePlace place)
    {
        var file = $"{Path.GetDirectoryName(place.Disk)}-{place.Name}.conf";
        var settings = place.AllSettings.Append("host.stop-timeout=200ms").Select(one => one.Split('='));
        File.WriteAllLines(file, [NodePlace.QuickRemoting, .. settings.Select(one => $"raft.{one[0]} = \"{one[1]}\"")]);
        return file;
    }

    public override async Task<bool> Write(string key, string? value) =>
        await Send(value is null ? HttpMethod.Delete : HttpMethod.Put, $"v1/kv/{key}?timeout=5s", value) is not null;

    public override async Task<Dictionary<string, string>?> Read()
    {
        Dictionary<string, string> found = [];
        for (var after = ""; await Send(HttpMethod.Get, $"v1/kv?timeout=5s&prefix={after}") is { } page;)
        {
            foreach (var item in page["items"]!.AsArray())
                (found[(string)item!["key"]!], after) = ((string)item["value"]!, $"&after={item["key"]}");
            if ((bool?)page["more"] != true)
                return found;
        }

        return null;
    }

    public override async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    private async Task<JsonNode?> Send(HttpMethod method, string path, string? body = null)
    {
        try
        {
            using var request = new HttpRequestMessage(method, path);
            request.Content = body is null ? null : new StringContent(body);
            using var response = await _http.SendAsync(request);
            return response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync<JsonNode>() : null;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return null;
        }
    }

    private sealed class LineWriter(ConcurrentQueue<string> lines) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(string? value) => lines.Enqueue(value ?? "");

        public override void WriteLine(string? value) => Write(value);
    }
}
