using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Shipped;

/// <summary>Nodes with the certificates that kubeadm makes for etcd, and the settings that docs/etcd.md has.</summary>
public sealed class KubeadmSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("kubeadm");
    private readonly int[] _clients = [FreePort.Next(), FreePort.Next()], _peers = [FreePort.Next(), FreePort.Next()];

    public void Dispose() => _folder.Dispose();

    [ProgramFact("kubeadm", "etcdctl")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_certificates_of_kubeadm_serve_clients_and_peers_and_an_added_member_is_listed_as_it_is()
    {
        await Configure("");
        foreach (var part in (string[])
            ["etcd-ca", "etcd-server", "etcd-peer", "etcd-healthcheck-client", "apiserver-etcd-client"])
            await Tool.Run(_folder, "kubeadm", "init", "phase", "certs", part, "--config", "kubeadm.yaml");
        const string api = "apiserver-etcd-client", check = "etcd/healthcheck-client";

        await using var first = await Start(1);
        await Until(check, "", "member", "add", "node-2", $"--peer-urls=https://node-2@127.0.0.1:{_peers[1]}");

        await Until(check, $", unstarted, , https://127.0.0.1:{_peers[1]}, , false", "member", "list");
        await Until(api, "OK", "put", "/registry/a", "1");
        await Until(check, "created", "user", "add", "ana:secret");
        Assert.Contains("permission denied", (await Control(api, "user", "list")).Printed);

        await using var second = await Start(2);

        await Until(
            check, $", started, node-2, https://127.0.0.1:{_peers[1]}, https://127.0.0.1:{_clients[1]}, false",
            "member", "list");
        await Until(check, $"127.0.0.1:{_clients[1]} is healthy", "endpoint", "health", "--cluster");
    }

    [ProgramFact("kubeadm")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_preflight_check_of_kubeadm_accepts_the_version()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, "a.conf"), $$"""
            raft { node = a, members.a = "127.0.0.1:{{_peers[0]}}", host.http.port = {{_clients[0]}} }
            """);
        await Configure($$"""etcd: { external: { endpoints: ["http://127.0.0.1:{{_clients[0]}}"] } }""");
        await using var node = HostProcess.Start(
            "node", "--config", Path.Combine(_folder, "a.conf"), "--data", Path.Combine(_folder, "data"));
        await node.WaitForOutput("listens:");

        // Without a PATH kubeadm starts no other program. So its checks of the kubelet and the runtime fail.
        var (_, printed) = await Tool.Try(
            _folder, "sh",
            [
                "-c", "exec env -i PATH=/none \"$(command -v kubeadm)\" init phase preflight -v 1 "
                + "--config kubeadm.yaml --ignore-preflight-errors IsPrivilegedUser",
            ]);

        Assert.Contains("validating the external etcd version", printed);
        Assert.DoesNotContain("ExternalEtcdVersion", printed);
    }

    // With a version and an address kubeadm asks neither the network nor the routes.
    private async Task Configure(string more) =>
        await File.WriteAllTextAsync(Path.Combine(_folder, "kubeadm.yaml"), $$"""
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: InitConfiguration
            localAPIEndpoint: { advertiseAddress: 192.0.2.1 }
            nodeRegistration: { name: localhost, criSocket: "unix://{{_folder}}/none.sock" }
            ---
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: ClusterConfiguration
            kubernetesVersion: {{(await Tool.Run(_folder, "kubeadm", "version", "-o", "short")).Trim()}}
            certificatesDir: {{_folder}}
            {{more}}

            """);

    private async Task<HostProcess> Start(int node)
    {
        var file = Path.Combine(_folder, $"node-{node}.conf");
        await File.WriteAllTextAsync(file, $$"""
            raft { node = node-{{node}}, members.node-{{node}} = "127.0.0.1:{{_peers[node - 1]}}" }
            raft.join = {{(node == 1 ? "off" : "on")}}
            raft.host.http.port = {{_clients[node - 1]}}
            raft.host.http.tls {
              certificate = "etcd/server.crt", key = "etcd/server.key", client-authority = "etcd/ca.crt"
              clients { write = ["kube-apiserver-etcd-client"], admin = ["kube-etcd-healthcheck-client"] }
            }
            raft.host.peers.tls { certificate = "etcd/peer.crt", key = "etcd/peer.key", authority = "etcd/ca.crt" }

            """);
        var process = HostProcess.Start("node", "--config", file, "--data", Path.Combine(_folder, "data"));
        await process.WaitForOutput("listens:");
        return process;
    }

    private Task<(int Code, string Printed)> Control(string client, params string[] words) => Tool.Try(
        _folder, "etcdctl",
        [
            $"--endpoints=https://127.0.0.1:{_clients[0]}", "--cacert=etcd/ca.crt", $"--cert={client}.crt",
            $"--key={client}.key", "--dial-timeout=60s", "--command-timeout=60s", .. words,
        ]);

    private async Task Until(string client, string expected, params string[] words)
    {
        var printed = "";
        await Wait.Until($"etcdctl {string.Join(' ', words)} prints {expected}", async () =>
        {
            (var code, printed) = await Control(client, words);
            return code == 0 && printed.Contains(expected, StringComparison.Ordinal);
        }, () => printed);
    }
}
