"""Writes the models of this folder, as users export them. Argument: `tables` (scikit-learn, LightGBM), `mixes` or `torch`."""

import sys
from pathlib import Path

import numpy as np

HERE = Path(__file__).parent


def tables():
    import lightgbm
    import onnxmltools
    from onnxmltools.convert.common.data_types import FloatTensorType
    from skl2onnx import to_onnx
    from sklearn import compose, decomposition, ensemble, impute, linear_model, neural_network, preprocessing, svm
    from sklearn.pipeline import make_pipeline

    x = np.random.default_rng(1).normal(size=(400, 4)).astype(np.float32)
    x[:, 3] = np.round(2 * np.abs(x[:, 3]))
    y = x[:, 0] - x[:, 1] * x[:, 2] + 2 * (x[:, 3] % 2)
    two, three = (y > 1).astype(int), np.digitize(y, [0, 2])
    gaps = np.where((y > 2)[:, None] & (np.arange(4) == 0), np.nan, x).astype(np.float32)
    small = {"n_estimators": 3, "max_depth": 3, "random_state": 1}
    columns = compose.make_column_transformer((preprocessing.MinMaxScaler(), [2, 0]), (decomposition.PCA(1), [1, 3]))
    for name, model, rows, labels in [
        ("ridge-columns", make_pipeline(columns, linear_model.Ridge()), x, y),
        ("ridge-double", make_pipeline(preprocessing.StandardScaler(), linear_model.Ridge()), x.astype(float), y),
        ("logistic-three-gaps", make_pipeline(impute.SimpleImputer(), linear_model.LogisticRegression()), gaps, three),
        ("margins", svm.LinearSVC(), x, two),
        ("sgd-two", linear_model.SGDClassifier("log_loss", alpha=0.1, random_state=1), x, two),
        ("forest-three", make_pipeline(preprocessing.StandardScaler(), ensemble.RandomForestClassifier(**small)), x, three),
        ("forest", ensemble.RandomForestRegressor(**small), x, y),
        ("boosting-two", ensemble.GradientBoostingClassifier(**small), x, two),
        ("mlp-three", neural_network.MLPClassifier((5,), "tanh", random_state=1), x, np.array(list("abc"))[three]),
    ]:
        options = {"zipmap": False} if "two" in name or "three" in name else None
        exported = to_onnx(model.fit(rows, labels), rows[:1], name, options=options)
        (HERE / f"{name}.onnx").write_bytes(exported.SerializeToString())
    small |= {"verbose": -1, "min_data_per_group": 5, "cat_smooth": 1}
    for name, model in [
        ("lightgbm-gaps", lightgbm.LGBMRegressor(**small).fit(gaps, y, categorical_feature=[3])),
        ("lightgbm-three", lightgbm.LGBMClassifier(**small).fit(x, three)),
    ]:
        exported = onnxmltools.convert_lightgbm(model, name, [("X", FloatTensorType([None, 4]))], zipmap=False)
        (HERE / f"{name}.onnx").write_bytes(exported.SerializeToString())


def mixes():
    import pandas as pd
    from skl2onnx import to_onnx
    from sklearn import compose, discriminant_analysis, ensemble, linear_model, naive_bayes, neighbors, preprocessing, svm
    from sklearn.calibration import CalibratedClassifierCV
    from sklearn.pipeline import make_pipeline

    np.random.seed(1)
    x = np.random.normal(size=(42, 4)).astype(np.float32)
    x[:, 3] = np.arange(42) % 7
    y = x[:, 0] - x[:, 1] * x[:, 2]
    two, three = (y > 0).astype(int), np.digitize(y, [-0.5, 0.5])
    bayes = [("a", naive_bayes.GaussianNB()), ("b", naive_bayes.BernoulliNB())]
    quadratic = ("c", discriminant_analysis.QuadraticDiscriminantAnalysis())
    boosting = ensemble.GradientBoostingClassifier(n_estimators=2, max_depth=2)
    transforms = compose.make_column_transformer(
        (preprocessing.PolynomialFeatures(), [0, 1]),
        (preprocessing.PowerTransformer(), [2]),
        (preprocessing.QuantileTransformer(n_quantiles=5), [1]),
        (preprocessing.KBinsDiscretizer(3, encode="onehot-dense"), [0]),
        (preprocessing.Binarizer(), [1]),
        (preprocessing.OneHotEncoder(), [3]),
        (preprocessing.OrdinalEncoder(), [3]),
    )
    by_name = compose.make_column_transformer(("passthrough", ["d", "b", "a", "c"]))
    for name, model, rows, labels in [
        ("calibrated-two", CalibratedClassifierCV(cv=2), x, two),
        ("isotonic-two", CalibratedClassifierCV(boosting, method="isotonic", cv=2), x, two),
        ("voting-three", ensemble.VotingClassifier([*bayes, quadratic], voting="soft", flatten_transform=False), x, three),
        ("stacking-two", ensemble.StackingClassifier(bayes), x, two),
        ("bagging-two", ensemble.BaggingClassifier(n_estimators=3), x, two),
        ("adaboost-three", ensemble.AdaBoostClassifier(n_estimators=3), x, three),
        ("adaboost", ensemble.AdaBoostRegressor(n_estimators=4), x, y),
        ("svm-three", svm.SVC(probability=True), x, three),
        ("svm-margins", svm.SVC(kernel="sigmoid"), x, two),
        ("svm", svm.SVR(kernel="poly", C=0.1), x, y),
        ("transforms", make_pipeline(transforms, linear_model.Ridge()), x, y),
        ("frame", make_pipeline(by_name, linear_model.Ridge()), pd.DataFrame(x, columns=list("abcd")), y),
        ("unsupported", neighbors.KNeighborsRegressor(2), x[:5], y[:5]),
    ]:
        options = {"zipmap": False} if labels.dtype.kind == "i" else None
        exported = to_onnx(model.fit(rows, labels), rows[:1], name, options=options)
        (HERE / f"{name}.onnx").write_bytes(exported.SerializeToString())


def networks():
    import onnx
    import torch
    from torch import nn

    class Policy(nn.Module):
        def __init__(self):
            super().__init__()
            layers = [nn.Linear(4, 6), nn.LayerNorm(6), nn.ELU(), nn.Linear(6, 6, bias=False), nn.LeakyReLU(0.2)]
            self.layers = nn.Sequential(nn.Flatten(), *layers, nn.Linear(6, 3), nn.SiLU())

        def forward(self, x):
            logits = self.layers(x.clamp(-2, 1).view(x.shape[0], 2, 2).transpose(1, 2))
            action = (logits - logits.logsumexp(-1, keepdim=True)).softmax(-1).argmax(1)
            size = torch.minimum((x[:, 1].abs() + 1).log().sqrt(), (-x[:, 2:3].squeeze(1)).exp())
            return torch.cat([logits[:, 1:], action.unsqueeze(1).float(), size.unsqueeze(1)], 1), torch.erf(logits)

    torch.manual_seed(1)
    for name, dynamo in [("torch-dynamo", True), ("torch-script", False)]:
        path = HERE / f"{name}.onnx"
        axes = None if dynamo else {"X": {0: "rows"}}
        example = (torch.zeros(1, 4),)
        torch.onnx.export(Policy().eval(), example, path, input_names=["X"], dynamic_axes=axes, dynamo=dynamo, external_data=False)
        model = onnx.load(path)
        for node in model.graph.node:
            del node.metadata_props[:]  # Stack traces, with the paths of this machine.
        onnx.helper.set_model_props(model, {"exporter": name})
        onnx.save(model, path)


{"tables": tables, "mixes": mixes, "torch": networks}[sys.argv[1]]()
