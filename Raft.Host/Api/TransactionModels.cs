using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace Raft.Host.Api;

/// <summary>The body of <c>POST /v1/txn</c>: if all conditions hold, then …, else ….</summary>
internal sealed record TransactionBody(
    IReadOnlyList<ConditionBody>? If = null,
    IReadOnlyList<OperationBody>? Then = null,
    IReadOnlyList<OperationBody>? Else = null);

/// <summary>A condition for a key. It has one of the other fields.</summary>
/// <param name="Key">The key.</param>
/// <param name="Exists">Whether the key must exist.</param>
/// <param name="Index">The position that its last write must have; 0 if there must be no such key.</param>
/// <param name="Version">The number of writes that it must have had since it was created.</param>
/// <param name="Value">The value that it must have, as text.</param>
/// <param name="ValueBase64">The value that it must have, in Base64.</param>
/// <param name="Is">How the key's field compares to this one: <c>=</c> (default), <c>!=</c>, <c>&lt;</c> or
/// <c>&gt;</c>. Not with <paramref name="Exists"/>.</param>
internal sealed record ConditionBody(
    string Key,
    bool? Exists = null,
    long? Index = null,
    long? Version = null,
    string? Value = null,
    string? ValueBase64 = null,
    string? Is = null);

/// <summary>An operation. It has one of <c>put</c>, <c>get</c>, <c>list</c>, <c>delete</c>, <c>deletePrefix</c> and
/// <c>txn</c>.</summary>
/// <param name="Put">The key to write.</param>
/// <param name="Value">Its value, as text.</param>
/// <param name="ValueBase64">Its value, in Base64.</param>
/// <param name="Ttl">How long the key lives, such as <c>30s</c>.</param>
/// <param name="Get">The key to read.</param>
/// <param name="List">The prefix of the keys to read.</param>
/// <param name="Limit">The most keys to read, with <paramref name="List"/>.</param>
/// <param name="Delete">The key to delete.</param>
/// <param name="DeletePrefix">The prefix of the keys to delete.</param>
/// <param name="Txn">Another transaction.</param>
internal sealed record OperationBody(
    string? Put = null,
    string? Value = null,
    string? ValueBase64 = null,
    string? Ttl = null,
    string? Get = null,
    string? List = null,
    long? Limit = null,
    string? Delete = null,
    string? DeletePrefix = null,
    TransactionBody? Txn = null);

/// <summary>The answer to <c>POST /v1/txn</c>.</summary>
/// <param name="Succeeded">Whether all conditions held.</param>
/// <param name="Index">The position of the transaction in the log, which its writes have.</param>
/// <param name="Term">Its term.</param>
/// <param name="Results">The results of the operations that ran, in their order.</param>
internal sealed record TransactionAnswerBody(
    bool Succeeded, long Index, long Term, IReadOnlyList<OperationResultBody> Results);

/// <summary>The result of an operation.</summary>
/// <param name="Items">With <c>get</c> and <c>list</c>: the items.</param>
/// <param name="More">With <c>list</c>: true if there are more keys.</param>
/// <param name="Deleted">With <c>delete</c> and <c>deletePrefix</c>: how many keys were deleted.</param>
/// <param name="Succeeded">With <c>txn</c>: whether its conditions held.</param>
/// <param name="Results">With <c>txn</c>: the results of its operations.</param>
internal sealed record OperationResultBody(
    IReadOnlyList<ItemBody>? Items = null,
    bool? More = null,
    long? Deleted = null,
    bool? Succeeded = null,
    IReadOnlyList<OperationResultBody>? Results = null)
{
    /// <summary>With <c>list</c>: how many keys were left out because they are not UTF-8; absent for none.</summary>
    public long? Omitted { get; init; }
}

/// <summary>The answer to <c>DELETE /v1/kv?prefix=</c>.</summary>
internal sealed record PrefixDeletedBody(string Prefix, long Deleted, long Index, long Term)
{
    /// <summary>With <c>limit</c>: whether keys are left.</summary>
    public bool? More { get; init; }
}

/// <summary>Reads and writes these bodies without reflection.</summary>
[JsonSerializable(typeof(TransactionBody))]
[JsonSerializable(typeof(TransactionAnswerBody))]
[JsonSerializable(typeof(PrefixDeletedBody))]
internal sealed partial class TransactionJson : JsonSerializerContext
{
    /// <summary>The context to use: see <see cref="ApiJson.Bodies"/>.</summary>
    public static TransactionJson Bodies { get; } = new(new JsonSerializerOptions(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        AllowDuplicateProperties = false,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        Encoder = JavaScriptEncoder.Create(UnicodeRanges.All),
    });
}
