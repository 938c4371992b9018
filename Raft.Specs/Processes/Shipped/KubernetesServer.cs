using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Raft.Actors.Tls;
using Raft.Specs.InProcess.Host.Security;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Shipped;

/// <summary>
/// A real API server of Kubernetes, on this machine only. It checks objects as a cluster does, and runs no containers.
/// </summary>
internal sealed class KubernetesServer : IAsyncDisposable
{
    private const string Token = "only-for-this-server";

    private readonly string _folder, _authority;
    private readonly List<HostProcess> _processes = [];
    private readonly HttpClient _http;
    private string[] _options = [];
    private HostProcess? _server;

    private KubernetesServer(string folder, int port, string authority)
    {
        (_folder, _authority) = (folder, authority);
        var trust = new Trust(
            PemFiles.Certificates(authority, problem => new InvalidDataException(problem)), RevocationList.Empty);
        _http = new HttpClient(new SocketsHttpHandler
        {
            SslOptions =
            {
                RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                    PemFiles.IsSignedBy(certificate, chain, trust, forServers: true, forClients: false),
            },
        })
        {
            BaseAddress = new Uri($"https://127.0.0.1:{port}"),
            Timeout = ProcessCluster.MaxWait,
        };
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Token);
    }

    /// <summary>Starts the server and waits until it serves.</summary>
    /// <param name="folder">An empty folder for its files.</param>
    /// <param name="store">The addresses of its store; null to start etcd for it.</param>
    /// <param name="more">More options.</param>
    public static async Task<KubernetesServer> Start(string folder, string? store = null, params string[] more)
    {
        var (etcd, member, port) = (
            $"http://127.0.0.1:{FreePort.Next()}", $"http://127.0.0.1:{FreePort.Next()}", FreePort.Next());
        using var authority = new Authority(folder);
        var (certificate, key) = authority.Sign("server");
        var tokens = Path.Combine(folder, "tokens.csv");
        await File.WriteAllTextAsync(tokens, $"{Token},admin,admin,\"system:masters\"\n");
        var server = new KubernetesServer(folder, port, authority.File);
        if (store is null)
            server._processes.Add(HostProcess.StartFile(
                "etcd", "--data-dir", Path.Combine(folder, "etcd"), "--listen-client-urls", etcd,
                "--advertise-client-urls", etcd, "--listen-peer-urls", member, "--initial-advertise-peer-urls", member,
                "--initial-cluster", $"default={member}"));
        server._options =
        [
            "--bind-address=127.0.0.1", $"--secure-port={port}",
            // An address for documentation. It is only stored.
            "--advertise-address=192.0.2.1", $"--tls-cert-file={certificate}", $"--tls-private-key-file={key}",
            $"--token-auth-file={tokens}", "--authorization-mode=AlwaysAllow",
            "--service-account-issuer=https://kubernetes.invalid", $"--service-account-key-file={certificate}",
            $"--service-account-signing-key-file={key}", "--service-cluster-ip-range=10.96.0.0/16",
            "--disable-admission-plugins=ServiceAccount", .. more,
        ];
        await server.StartServer(store ?? etcd);
        return server;
    }

    /// <summary>Starts the server with a store, also again, and waits until it serves.</summary>
    public async Task StartServer(string store)
    {
        _processes.Add(_server = HostProcess.StartFile("kube-apiserver", [$"--etcd-servers={store}", .. _options]));
        await UntilReady();
    }

    /// <summary>Stops the server. The controllers keep running.</summary>
    public async Task StopServer()
    {
        _processes.Remove(_server!);
        await _server!.DisposeAsync();
    }

    /// <summary>Starts the programs that make Pods of a Deployment, and look for a machine for them.</summary>
    public async Task StartControllers()
    {
        await StartController("kube-controller-manager");
        await StartController("kube-scheduler");
    }

    /// <summary>Starts one of them, with more options.</summary>
    public async Task<HostProcess> StartController(string program, params string[] more)
    {
        var config = Path.Combine(_folder, $"{program}.yaml");
        await File.WriteAllTextAsync(config, $$"""
            apiVersion: v1
            kind: Config
            current-context: here
            clusters:
              - { name: here, cluster: { server: "{{_http.BaseAddress}}", certificate-authority: "{{_authority}}" } }
            users: [ { name: admin, user: { token: "{{Token}}" } } ]
            contexts: [ { name: here, context: { cluster: here, user: admin } } ]

            """);
        _processes.Add(HostProcess.StartFile(program, [$"--kubeconfig={config}", "--secure-port=0", .. more]));
        return _processes[^1];
    }

    /// <summary>Sends a request. Returns the status and the object.</summary>
    public async Task<(HttpStatusCode Status, JsonElement Body)> Send(
        HttpMethod method, string path, string? json = null)
    {
        using var request = new HttpRequestMessage(method, path);
        if (json is not null)
            request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        using var answer = await _http.SendAsync(request);
        return (answer.StatusCode, JsonElement.Parse(await answer.Content.ReadAsStringAsync()));
    }

    /// <summary>The changes of a collection after a version, until the server ends the answer.</summary>
    public async Task<IReadOnlyList<JsonElement>> Watch(string path, string after, int seconds)
    {
        var lines = await _http.GetStringAsync(
            new Uri($"{path}?watch=1&resourceVersion={after}&timeoutSeconds={seconds}", UriKind.Relative));
        return [.. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(
            line => JsonElement.Parse(line))];
    }

    /// <summary>All objects of a collection, and then its changes. It waits until the server has its cache.</summary>
    public async IAsyncEnumerable<JsonElement> Follow(string path)
    {
        var address = new Uri($"{path}?watch=1&resourceVersion=0", UriKind.Relative);
        using var end = new CancellationTokenSource(ProcessCluster.MaxWait);
        for (; ; await Task.Delay(200, end.Token))
        {
            using var answer = await _http.GetAsync(address, HttpCompletionOption.ResponseHeadersRead, end.Token);
            if (answer.StatusCode == HttpStatusCode.TooManyRequests)
                continue;
            using var lines = new StreamReader(await answer.EnsureSuccessStatusCode().Content.ReadAsStreamAsync());
            while (await lines.ReadLineAsync(end.Token) is { } line)
                yield return JsonElement.Parse(line);
            yield break;
        }
    }

    /// <summary>What the server says about an object that it would create.</summary>
    /// <param name="path">Such as <c>apis/apps/v1/namespaces/default/statefulsets</c>.</param>
    /// <param name="yaml">The object.</param>
    /// <returns>The object with all defaults.</returns>
    public async Task<JsonElement> TryCreate(string path, string yaml)
    {
        using var body = new StringContent(yaml, Encoding.UTF8, "application/yaml");
        using var answer = await _http.PostAsync(
            new Uri($"{path}?dryRun=All&fieldValidation=Strict", UriKind.Relative), body);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.StatusCode == HttpStatusCode.Created, text);
        // A StatefulSet whose pods would be refused gets only a warning.
        Assert.DoesNotContain("PodSecurity", $"{answer.Headers}", StringComparison.Ordinal);
        return JsonElement.Parse(text);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        foreach (var process in _processes)
            await process.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task UntilReady()
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < ProcessCluster.MaxWait; await Task.Delay(50))
        {
            Assert.False(
                _processes.Exists(one => one.HasExited), string.Concat(_processes.Select(one => one.Error)));
            try
            {
                using var answer = await _http.GetAsync(new Uri("api/v1/namespaces/default", UriKind.Relative));
                if (answer.IsSuccessStatusCode)
                    return;
            }
            catch (HttpRequestException)
            {
                // It does not listen yet.
            }
        }
        throw new TimeoutException("The server of Kubernetes does not serve.");
    }
}
