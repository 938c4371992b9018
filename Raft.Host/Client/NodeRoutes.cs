using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.AspNetCore;
using Raft.Host.Api;

namespace Raft.Host.Client;

/// <summary>
/// The routes that the command uses, and the body that each returns. A proxy, or an application's middleware, can
/// answer with the status 200 in place of a node. So the status alone is no evidence of success.
/// </summary>
internal static class NodeRoutes
{
    // A path that ends with a slash is followed by a name.
    private static readonly string[] StorePaths =
    [
        "/v1", "/v3", "/v3beta", "/dashboard", "/health", "/health/live", "/health/ready", "/livez", "/readyz",
        "/metrics", "/version", "/v1/kv", "/v1/kv/", "/v1/txn", "/v1/watch", "/v1/sessions", "/v1/status",
        "/v1/members", "/v1/log", "/v1/hash", "/v1/backup", "/v1/events", "/v1/dashboard", "/v1/users", "/v1/quotas",
    ];

    /// <summary>
    /// The address below which a node of the store has its routes. A proxy can serve it below any path. But a path of
    /// the store itself, such as <c>/v1</c>, means its root.
    /// </summary>
    public static string RootOfStore(Uri node) => IsBelowPath(node) ? Whole(node) : Origin(node);

    /// <summary>Whether the address of a store has a path that is not one of the store's own.</summary>
    public static bool IsBelowPath(Uri node) => node.AbsolutePath.TrimEnd('/') is { Length: > 0 } path
        && !StorePaths.Any(own => own[^1] == '/' ? path.StartsWith(own, StringComparison.Ordinal) : path == own);

    /// <summary>An address with its path, and without a last slash.</summary>
    public static string Whole(Uri node) => Origin(node) + node.AbsolutePath.TrimEnd('/');

    /// <summary>Returns the test for the body of a successful response.</summary>
    /// <exception cref="ArgumentException">The route is missing here.</exception>
    public static Func<byte[], bool> BodyOf(HttpMethod method, string pathAndQuery) =>
        (method.Method, pathAndQuery.Split('?')[0].Split('/')[1..]) switch
        {
            ("GET", ["v1", "kv"]) => Json(ApiJson.Bodies.ListBody),
            ("DELETE", ["v1", "kv"]) => Json(TransactionJson.Bodies.PrefixDeletedBody),
            ("GET", ["v1", "kv", ..]) => Json(ApiJson.Bodies.ItemBody),
            ("PUT", ["v1", "kv", ..]) => Json(ApiJson.Bodies.WrittenBody),
            ("DELETE", ["v1", "kv", ..]) => Json(ApiJson.Bodies.DeletedBody),
            (_, ["v1", "txn"]) => Json(TransactionJson.Bodies.TransactionAnswerBody),
            (_, ["v1", "status"]) => Json(ApiJson.Bodies.StatusBody),
            (_, ["v1", "members", ..]) => Json(ApiJson.Bodies.MembersBody),
            (_, ["v1", "leader", "transfer"]) => Json(ApiJson.Bodies.TransferredBody),
            (_, ["v1", "log"]) => Json(ApiJson.Bodies.LogBody),
            (_, ["v1", "hash"]) => Json(ApiJson.Bodies.HashBody),
            (_, ["v1", "snapshot"]) => Json(ApiJson.Bodies.SnapshotBody),
            (_, ["v1", "version", ..]) => Json(AspNetCore.AdminJson.Bodies.VersionBody),
            (_, ["v1", "bootstrap"]) => Json(AspNetCore.AdminJson.Bodies.BootstrapResult),
            (_, ["v1", "reset"]) => Json(ApiJson.Bodies.ResetBody),
            (_, ["v1", "hold"]) => Json(AspNetCore.AdminJson.Bodies.HoldBody),
            (_, ["v1", "tables"]) => Json(MachineJson.Bodies.TablesBody),
            (_, ["v1", "indexes" or "fills", ..]) => Json(MachineJson.Bodies.TablesChangedBody),
            (_, ["v1", "jobs", ..]) => Json(MachineJson.Bodies.JobEndedBody),
            ("GET", ["v1", "failures"]) => Json(MachineJson.Bodies.FailuresBody),
            (_, ["v1", "failures"]) => Json(MachineJson.Bodies.DismissedBody),
            (_, ["v1", "clock"]) => Json(MachineJson.Bodies.ClockBody),
            (_, ["v1", "clock", "reset"]) => Json(MachineJson.Bodies.ClockResetBody),
            ("GET", ["v1", "users"]) => Json(ApiJson.Bodies.UsersBody),
            (_, ["v1", "users", ..]) => Json(ApiJson.Bodies.UserBody),
            (_, ["v1", "quotas"]) => Json(ApiJson.Bodies.QuotasBody),
            (_, [.., "v1", "dashboard"]) => Json(FeedJson.Bodies.DashboardBody),
            (_, ["v1", "groups"]) => body => EmbeddedGroup.NamesIn(body) is not null,
            (_, ["v1", "sets"]) => Json(SetJson.Bodies.SetsBody),
            (_, ["sets", _, "v1", "status"]) => Json(SetJson.Bodies.SetStatusBody),
            (_, ["sets", _, "v1", "placement"]) => Json(SetJson.Bodies.PlacementBody),
            (_, ["sets", _, "v1", "members", ..]) => Json(SetJson.Bodies.SetChangeBody),
            (_, ["groups", _, "v1", "restore"]) => Json(SetJson.Bodies.RestoredShardBody),
            (_, ["groups", _, "v1", "corrections"]) => Json(CorrectionAnswers.Default.CorrectionAnswer),
            (_, ["health", "live"]) => Json(ApiJson.Bodies.HealthBody),
            (_, ["metrics"]) => body => body is [(byte)'#', ..],
            _ => throw new ArgumentException($"No body is known for {method} {pathAndQuery}.", nameof(pathAndQuery)),
        };

    /// <summary>
    /// Reads a body, or returns null if it lacks a field that every version sends. Those are the parameters of its
    /// record that cannot be null and have no default. The serializer alone would accept <c>{}</c> for any record.
    /// </summary>
    public static T? Read<T>(byte[] body, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            var root = json.RootElement;
            return root.ValueKind == JsonValueKind.Object && type.Properties
                .Where(field => field.AssociatedParameter is { HasDefaultValue: false, IsMemberInitializer: false }
                    && !field.IsGetNullable)
                .All(field => root.TryGetProperty(field.Name, out var value) && value.ValueKind != JsonValueKind.Null)
                ? JsonSerializer.Deserialize(body, type)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static Func<byte[], bool> Json<T>(JsonTypeInfo<T> type)
        where T : class => body => Read(body, type) is not null;

    private static string Origin(Uri node) => node.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped);
}
