using Raft.Actors.Machines;

namespace Raft.Actors.Protocol;

/// <summary>Why a command or a query has failed, in a form on which code can act.</summary>
/// <param name="Code">One of the <see cref="FailureCodes"/>, a code of your own, or null.</param>
/// <param name="IndexName">
/// For the library's <see cref="FailureCodes.Duplicate"/> and <see cref="FailureCodes.Reference"/>: the index.
/// </param>
/// <param name="IsFromLibrary">
/// Whether the library has written the reason. It can then quote stored values, so show it only to operators.
/// </param>
public sealed record FailureDetails(string? Code, string? IndexName = null, bool IsFromLibrary = false)
{
    internal static readonly FailureDetails Rejected = new(Code: null);
    internal static readonly FailureDetails Bug = OfLibrary(FailureCodes.Bug);
    internal static readonly FailureDetails TooLarge = OfLibrary(FailureCodes.TooLarge);
    internal static readonly FailureDetails Invalid = OfLibrary(FailureCodes.Invalid);

    internal static FailureDetails OfLibrary(string code, string? index = null) =>
        new(code, index, IsFromLibrary: true);

    internal static FailureDetails? Read(ReadOnlyMemory<byte> written)
    {
        var from = new CompactReader(written);
        var (isFromLibrary, code, index) = (from.Flag(), from.Text(), from.Text());
        return from.Complete ? new(code is "" ? null : code, index is "" ? null : index, isFromLibrary) : null;
    }

    /// <summary>The form in messages, in the log and in sessions.</summary>
    internal ReadOnlyMemory<byte> Write() =>
        new CompactWriter().Flag(IsFromLibrary).Text(Code ?? "").Text(IndexName ?? "").Written;
}

/// <summary>The codes of failures that the library uses, or for which <c>ToHttpResult</c> has a status.</summary>
public static class FailureCodes
{
    /// <summary>The request is malformed, for example its page token or its id. Status 400.</summary>
    public const string Invalid = "invalid";

    /// <summary>For your handlers: the caller may not do this. Status 403.</summary>
    public const string Forbidden = "forbidden";

    /// <summary>For your handlers: the request names something that does not exist. Status 404.</summary>
    public const string NotFound = "not-found";

    /// <summary>A unique index has the values of a row already. Status 409.</summary>
    public const string Duplicate = "duplicate";

    /// <summary>A row would refer to a parent that does not exist, or that is being removed. Status 409.</summary>
    public const string Reference = "reference";

    /// <summary>The <c>[RaftOnce]</c> id belongs to an applied command with other values. Status 409.</summary>
    public const string ReusedId = "reused-id";

    /// <summary>For your handlers: the request is well-formed, but breaks a rule. Status 422.</summary>
    public const string Unprocessable = "unprocessable";

    /// <summary>A handler has exceeded a limit, so no retry can succeed. Status 500.</summary>
    public const string TooLarge = "too-large";

    /// <summary>A handler has thrown anything but a <see cref="CommandFailedException"/>. Status 500.</summary>
    public const string Bug = "bug";
}
