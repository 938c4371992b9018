using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace Raft.Host.Audit;

/// <summary>One request, or a number of lines that could not be written.</summary>
/// <param name="At">When it was answered, UTC.</param>
/// <param name="Who">The user, or the kind of token and the first digits of its hash; absent without a token.</param>
/// <param name="From">The address that it came from.</param>
/// <param name="Method">The method.</param>
/// <param name="Path">The path: with the key, never with a value.</param>
/// <param name="Change">The keys that the request may write, or what else it changes, in words.</param>
/// <param name="Status">The status of the answer; absent when there was none.</param>
/// <param name="Outcome">
/// <c>done</c>, <c>denied</c> (no right), <c>refused</c>, <c>notCommitted</c>, <c>notApplied</c>, <c>failed</c> or
/// <c>unknown</c>.
/// </param>
/// <param name="Lost">How many lines before this one could not be written.</param>
/// <param name="Read">The keys that the request may read.</param>
internal sealed record AuditLine(
    DateTime At, string? Who = null, string? From = null, string? Method = null, string? Path = null,
    string? Change = null, int? Status = null, string? Outcome = null, long? Lost = null, string? Read = null);

/// <summary>Writes the lines.</summary>
[JsonSerializable(typeof(AuditLine))]
internal sealed partial class AuditJson : JsonSerializerContext
{
    /// <summary>Escapes characters that control a terminal, and no letters of any language.</summary>
    public static AuditJson Lines { get; } = new(new JsonSerializerOptions(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.Create(UnicodeRanges.All),
    });
}
