using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;

namespace Raft.Specs.Processes.Browser;

/// <summary>
/// Controls the demo without a page. It knows the faults of each process and can undo them, so that the next spec
/// starts without faults.
/// </summary>
internal sealed class DemoControl : IDisposable
{
    private readonly HttpClient _http = new(new EarlyResets(new()));
    private readonly IReadOnlyList<Uri> _nodes;
    private DemoAccess? _access;

    public DemoControl(IReadOnlyList<Uri> nodes) => _nodes = nodes;

    public void Dispose() => _http.Dispose();

    /// <summary>The state of the processes in the demo.</summary>
    public Task<DemoStateBody> State() => Order(HttpMethod.Get, "/state");

    /// <summary>Starts a stopped process.</summary>
    public Task Start(string node) => Order(HttpMethod.Post, $"/nodes/{node}/restart");

    /// <summary>Runs all nodes without faults at full speed. They may not have a leader yet.</summary>
    public async Task EndFaults()
    {
        foreach (var node in (await State()).Nodes)
        {
            if (node.Paused)
                await Order(HttpMethod.Post, $"/nodes/{node.Node}/resume");
            if (node.Isolated)
                await Order(HttpMethod.Post, $"/nodes/{node.Node}/heal");
            if (!node.Running)
                await Start(node.Node);
        }
        await Order(HttpMethod.Post, "/split/");
        await Order(HttpMethod.Post, "/slow/1");
        await AllAnswer();
    }

    private async Task<DemoStateBody> Order(HttpMethod method, string path)
    {
        _access ??= await Access();
        using var order = new HttpRequestMessage(method, _access.Control + path);
        order.Headers.Add("X-Demo-Token", _access.Token);
        order.Headers.Add("Origin", _nodes[0].AbsoluteUri.TrimEnd('/'));
        using var answer = await _http.SendAsync(order);
        answer.EnsureSuccessStatusCode();
        return (await answer.Content.ReadFromJsonAsync(FeedJson.Bodies.DemoStateBody))!;
    }

    // Read once while all nodes run. The token stays the same while the demo runs.
    private async Task<DemoAccess> Access()
    {
        // The demo says that it runs when a majority has a leader. The others may need a moment more.
        await AllAnswer();
        var page = await _http.GetFromJsonAsync(new Uri(_nodes[0], "/v1/dashboard"), FeedJson.Bodies.DashboardBody);
        return page!.Demo!;
    }

    private async Task AllAnswer()
    {
        foreach (var node in _nodes)
            await Wait.Until($"{node} answers", () => Answers(node));
    }

    private async Task<bool> Answers(Uri node)
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri(node, "/version"));
            return true;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
