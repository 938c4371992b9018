using Mono.Cecil;
using static Raft.Specs.Rules.Tidy.TidySpecs;

namespace Raft.Specs.Rules.Tidy;

/// <summary>Nothing stays in the product that nothing uses.</summary>
[Collection(nameof(CompiledCode))]
public sealed class DeadCodeSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Every_method_that_users_cannot_call_is_used()
    {
        var used = CompiledCode.All.SelectMany(code => code.Module.GetTypes())
            .SelectMany(CompiledCode.MembersUsedBy).Select(NameOf);
        var declared = CompiledCode.Shipped.SelectMany(code => code.Types).SelectMany(type => type.Methods)
            .Where(NeedsACaller).Select(NameOf).ToList();

        Assert.True(declared.Count > 2000, $"only {declared.Count} methods were found");
        Nothing(declared.Except(used));
    }

    [Theory]
    [InlineData("Raft.Actors", "")]
    [InlineData("Raft.Host", "host.")]
    public void Every_setting_is_read(string project, string section)
    {
        var literals = CompiledCode.Of(project).Literals;
        var settings = Settings.Of(project).Where(one => !one.IsPlugIns).Select(one => one.Path)
            .Where(path => path.StartsWith(section, StringComparison.Ordinal)).ToList();

        Assert.True(settings.Count > 20, $"only {settings.Count} settings were found");
        Nothing(settings.Where(path => !IsRead(path)).Select(path => $"no code reads raft.{path}"));

        // Some names are put together from their section and their last word.
        bool IsRead(string path) => Names(path) || (path.LastIndexOf('.') is > 0 and var dot
            && (Names(path[..dot]) || Names(path[..(dot + 1)])) && literals.Overlaps([path[dot..], path[(dot + 1)..]]));

        bool Names(string path) => literals.Overlaps([path, $"raft.{path}"]);
    }

    // The framework calls overrides, the constructors of configured classes, and the accessors of serialised data.
    private static bool NeedsACaller(MethodDefinition method) =>
        method is { IsVirtual: false, HasOverrides: false, IsConstructor: false, IsSetter: false, Name: not ['<', ..] }
        && method.DeclaringType.Name is not ['<', ..]       // the declaration of an extension member
        && !((method.IsPublic || method.IsFamily) && IsPublic(method.DeclaringType))
        && !method.CustomAttributes.Concat(method.DeclaringType.CustomAttributes).Any(
            one => one.AttributeType.Name is "CompilerGeneratedAttribute" or "GeneratedCodeAttribute");

    private static bool IsPublic(TypeDefinition type) =>
        type.IsPublic || (type.IsNestedPublic && IsPublic(type.DeclaringType));

    // Both accessors of a property count as one.
    private static string NameOf(MemberReference member) =>
        $"{member.DeclaringType.GetElementType().FullName}.{member.Name.Replace("set_", "get_")}";
}
