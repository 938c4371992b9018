using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>What a handler may do with its machine.</summary>
internal enum Access
{
    None,
    Read,
    Change,
}

/// <summary>Tells which rule an operation would break if a handler ran it.</summary>
internal static class Mistakes
{
    // A name stands for a member, or for all members of a type or a namespace. The longest one decides.
    private static readonly Dictionary<string, DiagnosticDescriptor> Known = new (DiagnosticDescriptor Rule, string[])[]
    {
        (Rules.Clock, [
            "System.DateTime.Now", "System.DateTime.UtcNow", "System.DateTime.Today", "System.DateTimeOffset.Now",
            "System.DateTimeOffset.UtcNow", "System.TimeProvider", "System.Diagnostics.Stopwatch",
            "System.Environment.TickCount", "System.Environment.TickCount64", "NodaTime.IClock", "NodaTime.SystemClock",
        ]),
        (Rules.Chance, [
            "System.Random.Shared", "System.Security.Cryptography.RandomNumberGenerator", "System.HashCode",
            "System.String.GetHashCode", "System.Object.GetHashCode", "System.Linq.Enumerable.Shuffle",
            "System.IO.Path.GetRandomFileName", "System.ValueTuple.GetHashCode", "System.ValueType.GetHashCode",
        ]),
        (Rules.NewGuid, ["System.Guid.NewGuid", "System.Guid.CreateVersion7"]),
        (Rules.Surroundings, [
            "System.Environment", "System.AppContext", "System.OperatingSystem", "System.TimeZoneInfo.Local",
            "System.DateTime.ToLocalTime", "System.DateTimeOffset.ToLocalTime", "System.DateTimeOffset.LocalDateTime",
            "System.Runtime.InteropServices.RuntimeInformation", "Microsoft.Extensions.Configuration",
            "Microsoft.Extensions.Options", "System.IO.Path.GetTempPath",
        ]),
        (Rules.InputOutput, [
            "System.Console", "System.IO.File", "System.IO.FileInfo", "System.IO.FileStream", "System.IO.Directory",
            "System.IO.DirectoryInfo", "System.IO.DriveInfo", "System.Net.Dns", "System.Net.Sockets",
            "System.Net.Http.HttpClient", "System.Net.Http.Json", "System.Net.Mail.SmtpClient", "System.Data.Common",
            "System.Diagnostics.Process", "Microsoft.Data", "Microsoft.EntityFrameworkCore", "Npgsql",
            "Akka.Actor.ICanTell", "Akka.Actor.ActorRefImplicitSenderExtensions", "Raft.Actors.Client",
        ]),
        (Rules.Asynchrony, [
            "System.Threading.Thread", "System.Threading.ThreadPool", "System.Threading.Timer",
            "System.Threading.Tasks.Parallel", "System.Linq.ParallelEnumerable.AsParallel",
        ]),
    }.SelectMany(all => all.Item2.Select(name => (name, all.Rule))).ToDictionary(one => one.name, one => one.Rule);

    private static readonly string[] Mutators =
        ["Add", "TryAdd", "GetOrAdd", "Insert", "Remove", "TryRemove", "Clear", "Enqueue", "Dequeue", "Push", "Pop"];

    /// <summary>The rule that a use of a member breaks in replicated code, or null.</summary>
    public static DiagnosticDescriptor? Of(IOperation use, ISymbol member)
    {
        if (member is IFieldSymbol { IsConst: true })
            return null;
        for (var scope = member; scope is not (null or INamespaceSymbol { IsGlobalNamespace: true });)
        {
            if (Known.TryGetValue(NameOf(scope), out var rule))
                return rule;
            scope = scope.ContainingSymbol;
        }

        return IsChance(use, member) || member is { Name: "GetHashCode", IsImplicitlyDeclared: true } ? Rules.Chance
            : LocalTime.IsUsed(use, member) ? Rules.TimeZone
            : OpensFile(member) ? Rules.InputOutput
            : use is IInvocationOperation && IsTask(use.Type) ? Rules.Asynchrony
            : IsMutableStatic(use, member) ? Rules.StaticState
            : IsDiscardedCopy(use) ? Rules.Discarded
            : null;
    }

    /// <summary>What a use of a member needs of its handler.</summary>
    public static Access AccessOf(IOperation use, ISymbol member) =>
        NameOf(member.ContainingType) == TableCode.Table
            ? member.Name is "Set" or "Remove" ? Access.Change : Access.Read
        : NameOf(member.ContainingType) == TableCode.Machine && member.Name is "StartJob" or "StartRemoval"
            ? Access.Change
        : NameOf(member.ContainingType) != Roots.Machine ? Access.None : member.Name switch
        {
            "State" => Values.IsWritten(use) ? Access.Change : Access.Read,
            "Context" or "Emit" or "StartTimer" or "StartTimerAt" or "CancelTimer" => Access.Change,
            _ => Access.None,
        };

    /// <summary>Whether the code changes a static member's content. A lookup does no harm.</summary>
    public static bool IsChanged(IOperation use) => use.Parent switch
    {
        IInvocationOperation when NameOf(use.Type) == "System.Text.StringBuilder" => true,
        IInvocationOperation call => !IsCopy(call)
            && NameOf(use.Type).StartsWith("System.Collections.", StringComparison.Ordinal)
            && Mutators.Any(verb => call.TargetMethod.Name.StartsWith(verb, StringComparison.Ordinal)),
        IMemberReferenceOperation or IArrayElementReferenceOperation => Values.IsWritten(use.Parent),
        _ => false,
    };

    /// <summary>The name with its namespace and types, without type arguments.</summary>
    public static string NameOf(ISymbol? symbol) => symbol is null ? ""
        : symbol.ContainingSymbol is null or INamespaceSymbol { IsGlobalNamespace: true } ? symbol.Name
        : $"{NameOf(symbol.ContainingSymbol)}.{symbol.Name}";

    public static bool IsTask(ITypeSymbol? type) =>
        NameOf(type) is "System.Threading.Tasks.Task" or "System.Threading.Tasks.ValueTask";

    /// <summary>A generator is deterministic only if the handler itself creates it, with a seed.</summary>
    private static bool IsChance(IOperation use, ISymbol member) =>
        NameOf(member.ContainingType) == "System.Random" && use switch
        {
            IObjectCreationOperation creation => creation.Arguments.IsEmpty,
            IInvocationOperation call => call.Instance switch
            {
                ILocalReferenceOperation local => IsConstructor(local.Local.ContainingSymbol),
                IParameterReferenceOperation parameter => IsConstructor(parameter.Parameter.ContainingSymbol),
                IMemberReferenceOperation kept => NameOf(kept.Member) != "System.Random.Shared",
                _ => false,
            },
            _ => false,
        };

    /// <summary>These also have forms for a stream, which may be in memory.</summary>
    private static bool OpensFile(ISymbol member) =>
        member is IMethodSymbol method && method.Parameters.FirstOrDefault()?.Name is "path" or "uri" or "fileName"
        && NameOf(member.ContainingNamespace) is "System.IO" or "System.Xml" or "System.Xml.Linq"
        && member.ContainingType.Name != "Path";

    private static bool IsConstructor(ISymbol symbol) => symbol is IMethodSymbol { MethodKind: MethodKind.Constructor };

    private static bool IsMutableStatic(IOperation use, ISymbol member) =>
        member.IsStatic && !NameOf(member).StartsWith("System.", StringComparison.Ordinal) && member switch
        {
            IFieldSymbol { IsConst: false, IsReadOnly: false } or IPropertySymbol { SetMethod: not null } => true,
            IFieldSymbol or IPropertySymbol => IsChanged(use),
            _ => false,
        };

    private static bool IsDiscardedCopy(IOperation use) =>
        use is IInvocationOperation call && IsCopy(call)
        && !call.TargetMethod.Parameters.Any(one => one.RefKind == RefKind.Out)
        && (call.Parent is IConditionalAccessOperation access && access.WhenNotNull == call ? access : use).Parent
            is IExpressionStatementOperation;

    private static bool IsCopy(IInvocationOperation call) =>
        (call.TargetMethod.IsExtensionMethod ? call.Arguments.FirstOrDefault()?.Value : call.Instance)?.Type is { } type
        && SymbolEqualityComparer.Default.Equals(type, call.Type)
        && (type.IsRecord || NameOf(type.ContainingNamespace) is "System.Collections.Immutable" or Roots.Namespace);
}
