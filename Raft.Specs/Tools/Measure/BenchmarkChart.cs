using System.Globalization;
using System.Text.RegularExpressions;
using OxyPlot;
using OxyPlot.Annotations;
using OxyPlot.Axes;
using OxyPlot.Series;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary><c>./raft measure chart</c>: draws the ratios in the tables of the benchmarks page.</summary>
internal static partial class BenchmarkChart
{
    private const string Column = "| ratio of rates |";

    public static string Page => Path.Combine(Repository.Root, "Raft.Host", "Bench", "README.md");

    public static string Chart => Path.Combine(Repository.Root, "Raft.Host", "Bench", "ratios.svg");

    public static async Task<int> Run()
    {
        await File.WriteAllTextAsync(Chart, Draw([.. RatiosIn(await File.ReadAllLinesAsync(Page))]) + "\n");
        Console.WriteLine(Chart);
        return 0;
    }

    /// <summary>In those tables, a row with a load has our side, and the rows after it have the others.</summary>
    public static IEnumerable<Ratio> RatiosIn(IEnumerable<string> page)
    {
        var (isInTable, ours) = (false, "");
        foreach (var line in page)
        {
            isInTable = line.EndsWith(Column, StringComparison.Ordinal) || (isInTable && line.StartsWith('|'));
            if (!isInTable)
                continue;
            var cells = line.Replace("`", "", StringComparison.Ordinal).Split('|', StringSplitOptions.TrimEntries);
            if (cells[1].Length > 0)
                ours = $"{cells[2]}, {cells[1]}";
            else if (Numbers().Matches(cells[^2]).Select(Parse).ToList() is [var median, var least, var most])
                yield return new($"{ours}: {cells[2]}", median, least, most);
            else
                throw new FormatException($"this row has no ratio with its range: {line}");
        }

        static double Parse(Match number) => double.Parse(number.Value, CultureInfo.InvariantCulture);
    }

    private static string Draw(List<Ratio> ratios)
    {
        var plot = new PlotModel
        {
            Title = "Our rate, divided by that of the other side",
            PlotMargins = new(420, 0, 0, 24),       // the names must also fit in a wider font
            Background = OxyColors.White,
            Culture = CultureInfo.InvariantCulture,
            DefaultFont = "Arial",
        };
        var names = new CategoryAxis { Position = AxisPosition.Left, StartPosition = 1, EndPosition = 0 };
        names.Labels.AddRange(ratios.Select(one => one.Name));
        plot.Axes.Add(names);
        plot.Axes.Add(new LogarithmicAxis
        {
            Position = AxisPosition.Bottom,
            Base = 2,
            Minimum = ratios.Min(one => one.Least) / 1.6,
            Maximum = ratios.Max(one => one.Most) * 1.6,
            MajorGridlineStyle = LineStyle.Dot,
        });
        plot.Annotations.Add(new LineAnnotation { Type = LineAnnotationType.Vertical, X = 1, Color = OxyColors.Black });
        foreach (var (row, (_, median, least, most)) in ratios.Index())
        {
            var colour = median < 1 ? OxyColors.Chocolate : OxyColors.SteelBlue;
            plot.Series.Add(new LineSeries { Color = colour, Points = { new(least, row), new(most, row) } });
            plot.Annotations.Add(new PointAnnotation { X = median, Y = row, Fill = colour });
            plot.Annotations.Add(new TextAnnotation
            {
                Text = median.ToString("F2", CultureInfo.InvariantCulture),
                TextPosition = new(median < 1 ? least / 1.25 : most * 1.25, row),
                TextVerticalAlignment = VerticalAlignment.Middle,
                StrokeThickness = 0,
            });
        }

        return SvgExporter.ExportToString(plot, 900, 100 + (22 * ratios.Count), isDocument: false);
    }

    [GeneratedRegex(@"\d+\.\d+")]
    private static partial Regex Numbers();

    public sealed record Ratio(string Name, double Median, double Least, double Most);
}
