using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;
using Raft.Specs.Pure.Simulation.ScriptedScenarios;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>
/// Compiles the library, the simulation and the specs without actors in memory, with mutants, and runs the proofs
/// against them. The product has no switch for mutants: the sources are embedded in the specs when the specs are built.
/// </summary>
internal sealed class MutantRunner
{
    private static readonly CSharpCompilationOptions Options = new(
        OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release,
        nullableContextOptions: NullableContextOptions.Enable);

    // One of the first seeds finds most mutants. All scenarios together take as long as two seeds.
    private const int SeedsBeforeScenarios = 3;

    // Only a few seeds of an operator have any one sequence of operations.
    private const int OperatorFactor = 5;

    // A simulated cluster consists of these sources.
    private static readonly string[] SimulatedSources = ["Raft.Actors/Core/", "Raft.Specs/TestKit/Simulation/"];

    private readonly ILookup<string, MutantPlace.SourceType> _product;
    private readonly CSharpCompilation _healthy;

    public MutantRunner()
    {
        var assembly = typeof(MutantRunner).Assembly;
        var trees = assembly.GetManifestResourceNames().Where(name => name.EndsWith(".cs", StringComparison.Ordinal))
            .Select(name => Parse(Read(assembly, name), name.Replace('\\', '/'))).ToList();
        _product = MutantPlace.TypesIn(
            trees.Where(tree => tree.FilePath.StartsWith("Raft.Actors/", StringComparison.Ordinal)));
        var references = Compiler.Known
            .Where(file => !Path.GetFileName(file).StartsWith("Raft.", StringComparison.Ordinal))
            .Where(file => Path.GetFileName(file) != "System.Linq.Async.dll")       // .NET has its methods too
            .Select(file => MetadataReference.CreateFromFile(file));
        _healthy = CSharpCompilation.Create(
            "Mutant", [.. trees, Parse(Compiler.Usings, ""), Parse("global using Xunit;", "")], references, Options);
    }

    /// <summary>The proof that found a mutant, and the number of seeds before that.</summary>
    /// <param name="Mutant">The mutant.</param>
    /// <param name="KilledBy">The proof that found it, or null if none did.</param>
    /// <param name="Seeds">The number of seeds that ran.</param>
    /// <param name="Seed">The seed that found it, or null.</param>
    public sealed record Verdict(Mutant Mutant, string? KilledBy, int Seeds, int? Seed = null);

    /// <summary>Runs the unchanged code in the same way. No proof may fail.</summary>
    public Verdict TryHealthy(int seeds)
    {
        var healthy = new Mutant("the unchanged code", "", "", "");
        var core = new CompiledCore(Load(_healthy), null);
        var bySimulation = BySimulation(healthy, core, seeds);
        return bySimulation.KilledBy is null ? BySpecs(healthy, core, "") : bySimulation;
    }

    /// <summary>
    /// Compiles a simulated cluster with the framework alone: the consensus, the driver and the simulation need neither
    /// Akka nor another package. Returns the errors of the compiler.
    /// </summary>
    public IReadOnlyList<string> CompileSimulation()
    {
        var framework = Path.GetDirectoryName(typeof(object).Assembly.Location)!;
        var sources = _healthy.SyntaxTrees.Where(
            tree => SimulatedSources.Any(folder => tree.FilePath.StartsWith(folder, StringComparison.Ordinal)));
        var references = _healthy.References.Where(one => Path.GetDirectoryName(one.Display) == framework);
        return
        [
            .. CSharpCompilation.Create("Simulation", [.. sources, Parse(Compiler.Usings, "")], references, Options)
                .GetDiagnostics().Where(found => found.Severity == DiagnosticSeverity.Error).Select(e => e.ToString()),
        ];
    }

    /// <summary>Compiles one mutant alone and runs the proofs.</summary>
    /// <exception cref="InvalidOperationException">The mutant is out of date, or does not compile.</exception>
    public Verdict Try(Mutant mutant, int seeds) => Kill(mutant, new CompiledCore(Load(Mutate(mutant)), null), seeds);

    /// <summary>
    /// Runs the proofs against many mutants, on all processors. The verdicts have the order of the list. Most mutants
    /// are compiled together; a mutant that changes more than the body of one member is compiled alone.
    /// </summary>
    /// <exception cref="InvalidOperationException">A mutant is out of date, or does not compile.</exception>
    public IEnumerable<Verdict> TryAll(IReadOnlyList<Mutant> mutants, int seeds)
    {
        var woven = new HashSet<int>();
        var together = mutants.Count > 1 ? Load(Weave(mutants, woven)) : null;
        return Enumerable.Range(1, mutants.Count).AsParallel().AsOrdered()
            .WithMergeOptions(ParallelMergeOptions.NotBuffered)
            .Select(number => mutants[number - 1] is var mutant && together is not null && woven.Contains(number)
                ? Kill(mutant, new CompiledCore(together, number), seeds)
                : Try(mutant, seeds));
    }

    /// <summary>Runs a seed with a mutant and writes its trace. Returns whether no proof failed.</summary>
    public bool Trace(Mutant mutant, int seed, Action<string> line) =>
        CompiledCore.Entry<Func<int, Action<string>, string?>>(
            Load(Mutate(mutant)), mutant.IsForOperator ? "Operate" : "Trace")(seed, line) is null;

    /// <summary>Finds the place of a mutant.</summary>
    /// <exception cref="InvalidOperationException">The mutant is out of date.</exception>
    public MutantPlace PlaceOf(Mutant mutant) => MutantPlace.Of(mutant, _product);

    private CSharpCompilation Weave(IReadOnlyList<Mutant> mutants, HashSet<int> woven)
    {
        var compilation = _healthy.AddSyntaxTrees(Parse(MutantRewriter.SwitchSource, "MutantSwitch.cs"));
        foreach (var file in mutants.Select((mutant, i) => (Number: i + 1, Place: PlaceOf(mutant)))
            .GroupBy(one => one.Place.Tree))
        {
            compilation = compilation.ReplaceSyntaxTree(
                file.Key, Parse(MutantRewriter.Weave(file.Key, file, woven), file.Key.FilePath));
        }

        return compilation;
    }

    private CSharpCompilation Mutate(Mutant mutant)
    {
        var place = PlaceOf(mutant);
        var changed = place.Tree.GetText().WithChanges(new TextChange(place.Span, place.Replacement));
        return _healthy.ReplaceSyntaxTree(place.Tree, place.Tree.WithChangedText(changed));
    }

    private static Assembly Load(CSharpCompilation compilation)
    {
        using var image = new MemoryStream();
        var library = typeof(Actors.RaftSettings).Assembly;
        var emitted = compilation.Emit(image, manifestResources: library.GetManifestResourceNames().Select(
            name => new ResourceDescription(name, () => library.GetManifestResourceStream(name)!, isPublic: true)));
        if (!emitted.Success)
            throw new InvalidOperationException("a mutant does not compile: " + string.Join(
                '\n', emitted.Diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error).Take(20)));
        return Assembly.Load(image.ToArray());
    }

    private Verdict Kill(Mutant mutant, CompiledCore core, int seeds) => mutant.IsForOperator
        ? BySeeds(mutant, core, 1, seeds * OperatorFactor) ?? new Verdict(mutant, null, seeds * OperatorFactor)
        : mutant.IsForSpecs
        ? BySpecs(mutant, core, mutant.Spec.Length > 0 ? mutant.Spec : PlaceOf(mutant).File)
        : BySimulation(mutant, core, seeds);

    private static Verdict BySpecs(Mutant mutant, CompiledCore core, string first) =>
        new(mutant, core.Check(first), 0);

    /// <summary>
    /// A few seeds first, because they find most mutants. Then the scenarios, which take little time. Then the other
    /// seeds.
    /// </summary>
    private static Verdict BySimulation(Mutant mutant, CompiledCore core, int seeds)
    {
        var first = Math.Min(seeds, SeedsBeforeScenarios);
        return (mutant.Seed > 0 ? BySeeds(mutant, core, mutant.Seed, mutant.Seed) : null)
            ?? BySeeds(mutant, core, 1, first) ?? ByScenarios(mutant, core, first)
            ?? BySeeds(mutant, core, first + 1, seeds) ?? new Verdict(mutant, null, seeds);
    }

    private static Verdict? BySeeds(Mutant mutant, CompiledCore core, int from, int to)
    {
        for (var seed = from; seed <= to; seed++)
        {
            if ((mutant.IsForOperator ? core.Operate(seed) : core.Run(seed)) is { } failure)
                return new Verdict(mutant, $"seed {seed}: {failure}", seed, seed);
        }

        return null;
    }

    private static Verdict? ByScenarios(Mutant mutant, CompiledCore core, int seeds)
    {
        foreach (var (name, scenario) in ScenarioFiles.All)
        {
            if (core.Play(scenario) is { } difference)
                return new Verdict(mutant, $"{name}: {difference}", seeds);
        }

        return null;
    }

    private static SyntaxTree Parse(string text, string name) => CSharpSyntaxTree.ParseText(
        text, CSharpParseOptions.Default.WithLanguageVersion(LanguageVersion.Preview), path: name);

    private static string Read(Assembly assembly, string name)
    {
        using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    /// <summary>A compiled core, and the number of the mutant that runs, or null if the core has only one.</summary>
    private sealed class CompiledCore(Assembly assembly, int? mutant)
    {
        private const string EntryType = "Raft.Specs.Tools.Simulation.Mutants.MutantEntry";

        private readonly Action<int>? _set = mutant is null
            ? null
            : assembly.GetType("MutantSwitch", throwOnError: true)!.GetMethod("Set")!.CreateDelegate<Action<int>>();

        private readonly Func<int, string?> _run = Entry<Func<int, string?>>(assembly, "Run");
        private readonly Func<string, string?> _play = Entry<Func<string, string?>>(assembly, "Play");
        private readonly Func<string, string?> _check = Entry<Func<string, string?>>(assembly, "Check");

        /// <summary>Runs a seed. Returns the failure, or null.</summary>
        public string? Run(int seed) => Chosen(_run, seed);

        /// <summary>Runs a seed with an operator. Returns the failure, or null.</summary>
        public string? Operate(int seed) =>
            Chosen(run => run(seed, null), Entry<Func<int, Action<string>?, string?>>(assembly, "Operate"));

        /// <summary>Runs a scenario. Returns the first difference from its file, or null.</summary>
        public string? Play(string scenario) => Chosen(_play, scenario);

        /// <summary>Runs the specs, first a class or those near a file. Returns a failure, or null.</summary>
        public string? Check(string first) => Chosen(_check, first);

        public static T Entry<T>(Assembly assembly, string method)
            where T : Delegate =>
            assembly.GetType(EntryType, throwOnError: true)!.GetMethod(method)!.CreateDelegate<T>();

        private string? Chosen<T>(Func<T, string?> play, T with)
        {
            _set?.Invoke(mutant!.Value);
            try
            {
                return play(with);
            }
            finally
            {
                _set?.Invoke(0);
            }
        }
    }
}
