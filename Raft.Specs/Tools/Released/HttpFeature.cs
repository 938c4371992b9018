using System.Text.Json;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Released;

/// <summary>A request for a feature of Raft.Host.</summary>
/// <param name="Method">The method.</param>
/// <param name="Path">The path.</param>
/// <param name="Body">The body. NUMBER is another number each time.</param>
internal sealed record HttpFeature(string Method, string Path, string Body = "")
{
    /// <summary>The learner node-4 is added and removed. No process has its address.</summary>
    public static readonly IReadOnlyList<HttpFeature> All =
    [
        new("POST", "/v1/sessions"),
        new("POST", "/v1/members", """{"node":"node-4","address":"127.0.0.1:9","role":"learner"}"""),
        new("DELETE", "/v1/members/node-4"),
        new("PUT", "/v1/quotas", """{"prefix":"q/","bytes":1000}"""),
        new("POST", "/v1/users", """{"name":"user-NUMBER"}"""),
        new("POST", "/v1/txn", """{"then":[{"put":"one","value":"NUMBER"},{"put":"other","value":"NUMBER"}]}"""),
        new("PUT", "/v1/kv/ends?ttl=10m", "NUMBER"),
        new("POST", "/v3/lease/grant", """{"TTL":"600"}"""),
        new("POST", "/v3/auth/role/add", """{"name":"role-NUMBER"}"""),
    ];

    /// <summary>Sends the request to a node. Returns null if it succeeds, and the answer if not.</summary>
    public async Task<string?> Use(ProcessCluster nodes, int asked, long number)
    {
        var body = Body.Replace("NUMBER", $"{number}", StringComparison.Ordinal);
        JsonElement answer = default;
        // A new leader answers 503 until the others have told their version.
        var status = await nodes.Until($"{Path} is answered", async () =>
        {
            (var code, answer) = await nodes.Send(asked, new HttpMethod(Method), Path, body);
            return code == 503 ? null : (int?)code;
        });
        return status == 200 ? null : $"{Method} {Path}: {status} {answer}";
    }
}
